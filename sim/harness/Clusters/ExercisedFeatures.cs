using Vigil.Model;

namespace Vigil.Sim.Harness;

/// <summary>Finds the crossed features that a finished execution shows. Others are noted when they occur.</summary>
internal static class ExercisedFeatures
{
    /// <summary>Lists the features.</summary>
    /// <param name="world">The settings of the execution.</param>
    /// <param name="history">Its history.</param>
    /// <param name="clients">Its clients.</param>
    /// <param name="etcd">The layer that acts like etcd; null for none.</param>
    public static IEnumerable<CrossedFeature> Find(
        WorldOptions world, ExecutionHistory history, IEnumerable<SimClient> clients, WeakEtcd? etcd)
    {
        var puts = history.Operations.Where(static call => call.Outcome.IsOk)
            .Select(static call => call.Request).OfType<PutRequest>().ToList();
        var hasWrite = puts.Count > 0;
        var hasResumed = history.HasResumedWatch || history.Features.Contains(CrossedFeature.SavedPosition);
        var version = hasResumed && etcd is { StatusRequests: > 0 } ? world.Etcd : EtcdVersion.None;
        (CrossedFeature Feature, bool IsExercised)[] features =
        [
            (CrossedFeature.InMemory, hasWrite && world.Members == 0),
            (CrossedFeature.Leases, puts.Exists(static put => put.Lease != 0)),
            (CrossedFeature.OneMember, hasWrite && world.Members <= 1),
            (CrossedFeature.ThreeMembers,
                world.Members == 3 && (history.HasWatchAcrossTerms || history.HasWatchAcrossMembers)),
            (CrossedFeature.Anonymous, hasWrite && !world.HasUsers),
            (CrossedFeature.Authentication, hasWrite && world.HasUsers),
            (CrossedFeature.OverlappingCalls, HasOverlappingCalls(history)),
            (CrossedFeature.MergedWatches, clients.Any(static client => client.Shared.Joined > 0)),
            (CrossedFeature.Snapshot, history.Snapshots.Any(static snapshot => !snapshot.IsNewest)),
            (CrossedFeature.Progress, history.Watches.Any(static watch => watch.Items.OfType<WatchProgress>().Any())),
            (CrossedFeature.Epochs, hasResumed && etcd is null),
            (CrossedFeature.Etcd34, version == EtcdVersion.Etcd34),
            (CrossedFeature.Etcd35, version == EtcdVersion.Etcd35),
            (CrossedFeature.Etcd36, version == EtcdVersion.Etcd36),
        ];
        return features.Where(static one => one.IsExercised).Select(static one => one.Feature);
    }

    private static bool HasOverlappingCalls(ExecutionHistory history) => history.Operations
        .Where(static call => call is { IsOfClient: true, Outcome.IsUnknown: false })
        .GroupBy(static call => call.Client)
        .Any(static calls => calls.Zip(calls.Skip(1)).Any(static pair => pair.Second.Invoked < pair.First.Returned));
}
