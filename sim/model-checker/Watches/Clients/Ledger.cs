using Vigil.Model;

namespace Vigil.Sim.ModelChecker;

/// <summary>What the oracle knows about a consumer.</summary>
/// <param name="IsWatching">Whether the watch has started, and has not ended.</param>
/// <param name="Next">The first revision that was not delivered; 0 until a watch from now is created.</param>
/// <param name="Run">The run of the members to which <paramref name="Next"/> refers. Each reset begins a run.</param>
/// <param name="Saved">The first revision that was not processed, from which the watch resumes after a crash.</param>
/// <param name="SavedRun">The run to which <paramref name="Saved"/> refers.</param>
/// <param name="IsOwedProgress">Whether a progress request still needs a response.</param>
internal record struct ConsumerState(
    bool IsWatching, byte Next, byte Run = 0, byte Saved = 0, byte SavedRun = 0, bool IsOwedProgress = false);

/// <summary>What a path has done so far: the states of the consumers, and the bounded actions that it took.</summary>
internal readonly record struct Ledger
{
    private ConsumerState First { get; init; }

    private ConsumerState Second { get; init; }

    /// <summary>A byte for each <see cref="ClientActionKind"/>, which counts its actions.</summary>
    private UInt128 Counts { get; init; }

    /// <summary>A byte for each reset, with the revision that it has kept.</summary>
    private uint Kept { get; init; }

    /// <summary>The number of bounded actions.</summary>
    public int Total { get; private init; }

    /// <summary>Gets the state of a consumer.</summary>
    public ConsumerState this[int consumer] => consumer == 0 ? First : Second;

    /// <summary>Returns how often a bounded action was taken.</summary>
    public int Count(ClientActionKind kind) => (int)((Counts >> (8 * (int)kind)) & 0xFF);

    /// <summary>Counts a bounded action.</summary>
    public Ledger After(ClientAction action) => this with
    {
        Total = Total + 1,
        Counts = Counts + (UInt128.One << (8 * (int)action.Kind)),
        Kept = Kept | (action.Kind == ClientActionKind.Reset ? (uint)action.Argument << (8 * Count(action.Kind)) : 0),
    };

    /// <summary>Replaces the state of a consumer.</summary>
    public Ledger With(int consumer, ConsumerState state) =>
        consumer == 0 ? this with { First = state } : this with { Second = state };

    /// <summary>Returns the position of a consumer after the resets that have led to a run.</summary>
    public PositionChecker PositionIn(int run, int consumer)
    {
        var position = new PositionChecker(this[consumer].Next);
        for (var reset = this[consumer].Run; reset < run; reset++)
        {
            position = position.AfterReset(kept: (Kept >> (8 * reset)) & 0xFF);
        }

        return position;
    }
}
