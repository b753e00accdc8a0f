using Vigil.Model;
using Vigil.Sim.Harness.Checks.History;

namespace Vigil.Sim.Harness.Checks.Oracle;

/// <summary>
/// Checks that a snapshot delivered in place of compacted history equals the store's state at its revision. Together
/// with the watch laws, this means that a state rebuilt from both is correct at every revision.
/// </summary>
internal static class SnapshotLaw
{
    /// <summary>Adds the violations of a history's snapshots.</summary>
    public static void Check(ExecutionHistory history, CertifiedOrder order, List<Violation> violations)
    {
        foreach (var snapshot in history.Snapshots)
        {
            var right = snapshot.IsHidden ? [] : StateAt(order, snapshot);
            var given = snapshot.Kvs.OrderBy(kv => kv.Key).ToArray();
            if (!right.SequenceEqual(given))
            {
                var text = $"Watch {snapshot.Watch} delivered the snapshot [{string.Join("; ", given)}] of "
                    + $"{snapshot.Range} at revision {snapshot.Revision}, but the store had "
                    + $"[{string.Join("; ", right)}].";
                violations.Add(new Violation(Law.StateRebuilt, text)
                {
                    Watch = snapshot.Watch,
                    Revision = snapshot.Revision,
                    Seq = snapshot.Seq,
                });
            }
        }
    }

    private static List<KeyValue> StateAt(CertifiedOrder order, SnapshotRecord snapshot)
    {
        var live = new SortedDictionary<Blob, KeyValue>();
        for (var revision = 2L; revision <= Math.Min(snapshot.Revision, order.LastRevision); revision++)
        {
            foreach (var change in order.Changes(revision))
            {
                live.Remove(change.Kv.Key);
                if (change.Type == ChangeType.Put && snapshot.Range.Contains(change.Kv.Key))
                {
                    live.Add(change.Kv.Key, change.Kv);
                }
            }
        }

        return snapshot.IsNewest && live.Count > 0 ? [Newest(live.Values, snapshot.Kvs)] : [.. live.Values];
    }

    /// <summary>
    /// Returns the newest pair. If the last revision changed several, any of them is valid, so the delivered one is
    /// preferred.
    /// </summary>
    private static KeyValue Newest(IReadOnlyCollection<KeyValue> live, IReadOnlyList<KeyValue> given)
    {
        var last = live.Max(kv => kv.ModRevision);
        return live.FirstOrDefault(kv => kv.ModRevision == last && given.Contains(kv))
            ?? live.First(kv => kv.ModRevision == last);
    }
}
