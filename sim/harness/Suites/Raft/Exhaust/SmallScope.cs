using Vigil.Raft;

namespace Vigil.Sim.Harness.Suites.Raft.Exhaust;

/// <summary>A scenario with few Raft nodes, so small that all of its interleavings can be explored.</summary>
/// <param name="Name">Its name.</param>
/// <param name="About">What happens in it.</param>
/// <param name="Scripts">
/// The scripts. They share no executions, so the counts of a scope are the sums over its scripts.
/// </param>
internal sealed record SmallScope(string Name, string About, IReadOnlyList<SmallScript> Scripts)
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

    /// <summary>All nodes.</summary>
    public int Nodes => Founders + Spares;

    /// <summary>Adds unordered proposals to node 1, to measure how the search space grows.</summary>
    public SmallScope WithMore(int proposals) => this with
    {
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

    /// <summary>The Raft options of one of its nodes.</summary>
    public RaftOptions OptionsOf(ulong node) => new()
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

    /// <summary>The node that is partitioned at some time; 0 for none.</summary>
    public int CutNode { get; } =
        Lanes.SelectMany(lane => lane).FirstOrDefault(one => one.Kind == SmallKind.Cut).Node;
}
