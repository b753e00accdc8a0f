using Vigil.Sim.Harness;
using static Vigil.Sim.Harness.CrossedFeature;

namespace Vigil.Properties.Support;

/// <summary>The pairs of features that one execution can exercise.</summary>
internal static class FeaturePairs
{
    /// <summary>No two features of one set occur together.</summary>
    private static readonly CrossedFeature[][] Exclusive =
    [
        // An execution has one number of members, one setting for authentication and one kind of server.
        [OneMember, CrossedFeature.ThreeMembers],
        [Anonymous, Authentication],
        [Epochs, Etcd34, Etcd35, Etcd36],

        // An in-memory server has no peers, and no directory to recover from or to restore into.
        [InMemory, CrossedFeature.ThreeMembers],
        [InMemory, Crash],
        [InMemory, Restore],
    ];

    /// <summary>All possible pairs.</summary>
    public static IReadOnlyList<(CrossedFeature First, CrossedFeature Second)> Possible { get; } =
    [
        .. from first in Enum.GetValues<CrossedFeature>()
           from second in Enum.GetValues<CrossedFeature>()
           where first < second && !Exclusive.Any(set => set.Contains(first) && set.Contains(second))
           select (first, second),
    ];
}
