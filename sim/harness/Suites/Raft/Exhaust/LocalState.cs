using Vigil.Raft;

namespace Vigil.Sim.Harness.Suites.Raft.Exhaust;

/// <summary>A state of one machine, with one path that leads to it. Its transitions are computed once.</summary>
/// <param name="number">The number, counted from 0 over all machines.</param>
/// <param name="node">The node that the state belongs to.</param>
/// <param name="before">The previous state; null for the initial one.</param>
/// <param name="input">The input that led from there to this state.</param>
internal sealed class LocalState(int number, int node, LocalState? before, LocalInput input)
{
    private readonly Dictionary<LocalInput, LocalMove[]> _moves = [];

    public int Number => number;

    public int Node => node;

    public LocalState? Before => before;

    public LocalInput Input => input;

    /// <summary>The machine's past actions, which are the same on every path to this state.</summary>
    public required PastActions PastActions { get; init; }

    /// <summary>The fingerprint of the machine's state.</summary>
    public required Fingerprint Fingerprint { get; init; }

    /// <summary>Returns the transitions for an input, one for each outcome; null when they are not known yet.</summary>
    public LocalMove[]? MovesOf(LocalInput next) => _moves.GetValueOrDefault(next);

    public void Keep(LocalInput next, LocalMove[] moves) => _moves.Add(next, moves);
}

/// <summary>An input to a machine.</summary>
/// <param name="Event">The event.</param>
/// <param name="Message">How the machine crashes during the event; null when it does not.</param>
internal readonly record struct LocalInput(SmallEvent Event, int Message)
{
    /// <summary>How the machine crashes in it; null when it does not.</summary>
    public LocalCrash? Crash { get; init; }
}

/// <summary>Describes a crash of a machine.</summary>
/// <param name="Place">The index of the crash point among the possible ones, from 0.</param>
/// <param name="Answer">The kind of crash, from 1.</param>
internal readonly record struct LocalCrash(int Place, int Answer);

/// <summary>A transition of a machine from one state to the next.</summary>
/// <param name="After">The next state.</param>
/// <param name="Sent">The numbers of the messages sent, in order.</param>
/// <param name="Reads">The answers to reads.</param>
/// <param name="Violation">The law that was broken; null for none.</param>
internal sealed record LocalMove(
    LocalState After, IReadOnlyList<int> Sent, IReadOnlyList<ReadState> Reads, RaftViolation? Violation);
