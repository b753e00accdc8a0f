using Vigil.Raft;
using Vigil.Sim.Engine;
using Vigil.Sim.ModelChecker;

namespace Vigil.Sim.Suites;

/// <summary>A scenario with few Raft nodes, so small that all of its interleavings can be explored.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Bounds">What happens in it.</param>
/// <param name="Scripts">
/// The scripts. They share no executions, so the counts of a scope are the sums over its scripts.
/// </param>
internal sealed record SmallScope(string Name, string Bounds, IReadOnlyList<SmallScript> Scripts) : IStateScope
{
    /// <summary>The number of initial members.</summary>
    public int Founders { get; init; } = 3;

    /// <summary>The number of additional nodes, which may join.</summary>
    public int Spares { get; init; }

    /// <summary>Whether candidates use pre-vote.</summary>
    public bool PreVote { get; init; }

    /// <summary>The maximum size of the entries in one message, in bytes; 1 for one entry each.</summary>
    public long MaxMessageBytes { get; init; } = 1 << 20;

    /// <summary>
    /// Whether messages on a link may overtake each other. If not, each direction is a stream, as between real
    /// members.
    /// </summary>
    public bool Overtakes { get; init; }

    /// <summary>The mutants of the nodes that can be detected in it.</summary>
    public IReadOnlyList<string> Mutants { get; init; } = [];

    /// <summary>Whether each machine has a store that clients write to and watch.</summary>
    public bool HasStores { get; init; }

    /// <summary>Whether a search is expected to stop at the default limit of states.</summary>
    public bool IsTooLarge { get; init; }

    /// <summary>All nodes.</summary>
    public int Nodes => Founders + Spares;

    /// <summary>The situations that a complete search must reach.</summary>
    public Situations Required => Situations.Election | Situations.Commit
        | (Scripts.Any(static script => script.Crashes > 0) ? Situations.Crash : Situations.None)
        | (Scripts.Any(static script => script.CutNode > 0) ? Situations.LostMessage : Situations.None)
        | (Scripts.Any(static script => script.Reads > 0) ? Situations.ConfirmedRead : Situations.None);

    /// <inheritdoc/>
    public StateSpace CreateSpace() => new ClusterSpace(this);

    /// <summary>Adds unordered proposals to node 1, to measure how the search space grows.</summary>
    public SmallScope WithMore(int proposals) => proposals == 0 ? this : this with
    {
        Name = $"{Name}+{proposals}",
        Bounds = $"{Bounds}; additional proposals: {proposals}",
        Scripts =
        [
            .. Scripts.Select(script => script with
            {
                Lanes =
                [
                    .. script.Lanes,
                    .. Enumerable.Range(101, proposals)
                        .Select(number => (IReadOnlyList<SmallEvent>)[new SmallEvent(SmallKind.Propose, 1, number)]),
                ],
            }),
        ],
    };

    /// <summary>Creates the machine of a node in its initial state.</summary>
    public SmallMachine CreateMachine(int node, bool canCrash)
    {
        var founders = new ConfState([.. Enumerable.Range(1, Founders).Select(static id => (ulong)id)], []);
        return new SmallMachine(OptionsOf((ulong)node), founders, canCrash) { Store = HasStores ? new() : null };
    }

    private RaftOptions OptionsOf(ulong node) => new()
    {
        Id = node,
        PreVote = PreVote,
        CheckQuorum = false,
        MaxMessageBytes = MaxMessageBytes,
    };
}

/// <summary>The external events of a small cluster.</summary>
/// <param name="Lanes">
/// Sequences of events that stay in order. Events of different lanes are not ordered, and are tried in every possible
/// interleaving.
/// </param>
internal sealed record SmallScript(IReadOnlyList<IReadOnlyList<SmallEvent>> Lanes)
{
    /// <summary>
    /// The node whose machine crashes once and restarts, at every possible point and with every outcome for the
    /// writes not synced; 0 for none.
    /// </summary>
    public int Crashes { get; init; }

    /// <summary>Creates a script of unordered events.</summary>
    public static SmallScript Of(params IEnumerable<SmallEvent> events) =>
        new([.. events.Select(one => (IReadOnlyList<SmallEvent>)[one])]);

    /// <summary>The number of linearizable reads.</summary>
    public int Reads => Lanes.SelectMany(static lane => lane).Count(static next => next.Kind == SmallKind.Read);

    /// <summary>The node that is partitioned at some time; 0 for none.</summary>
    public int CutNode { get; } =
        Lanes.SelectMany(lane => lane).FirstOrDefault(one => one.Kind == SmallKind.Cut).Node;
}
