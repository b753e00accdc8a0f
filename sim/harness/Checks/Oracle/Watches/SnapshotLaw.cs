using Vigil.Model;

namespace Vigil.Sim.Harness;

/// <summary>
/// Checks that a snapshot delivered in place of compacted history equals the store's state at its revision. Together
/// with the watch laws, this means that a state rebuilt from both is correct at every revision.
/// </summary>
internal static class SnapshotLaw
{
    /// <summary>Adds the violations of a history's snapshots.</summary>
    public static void Check(ExecutionHistory history, IStoreHistory store, List<Violation> violations)
    {
        foreach (var snapshot in history.Snapshots)
        {
            if (Difference.Of("Kvs", Expected(store, snapshot), snapshot.Kvs) is { } difference)
            {
                var text = $"Watch {snapshot.Watch} delivered a snapshot of {snapshot.Range} at revision "
                    + $"{snapshot.Revision}, whose {difference}.";
                violations.Add(new Violation(Law.StateRebuilt, text)
                {
                    Watch = snapshot.Watch,
                    Revision = snapshot.Revision,
                    Seq = snapshot.Seq,
                });
            }
        }
    }

    /// <remarks>etcd's sort is not stable, so any pair of the last revision can be the newest pair.</remarks>
    private static IReadOnlyList<KeyValue> Expected(IStoreHistory store, SnapshotRecord snapshot)
    {
        var pairs = snapshot.IsHidden ? [] : store.PairsAt(snapshot.Range, snapshot.Revision);
        return snapshot.IsNewest
            ? [.. pairs.OrderByDescending(pair => (pair.ModRevision, snapshot.Kvs.Contains(pair))).Take(1)]
            : pairs;
    }
}
