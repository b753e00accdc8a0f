using Vigil.Model;
using Vigil.Sim.Audit.Rounds;
using Vigil.Sim.Harness.Checks.History;

namespace Vigil.Interop.Soak;

/// <summary>
/// The simplest check, independent of the oracle: a watch from the first revision must deliver every acknowledged
/// put.
/// </summary>
internal static class Losses
{
    /// <summary>
    /// The number of acknowledged puts that were never delivered; null if no such watch lasted until the end.
    /// </summary>
    public static int? Count(ExecutionHistory history)
    {
        var delivered = new HashSet<(long, Blob, Blob)>();
        var witnesses = 0;
        foreach (var watch in history.Watches)
        {
            if (watch is { IsLive: true, Request: { StartRevision: 1, NoPut: false, Range: var range } }
                && range.Contains(Blob.Utf8("k0")) && range.Contains(Blob.Utf8($"k{RoundClients.Keys - 1}")))
            {
                witnesses++;
                delivered.UnionWith(watch.Items.OfType<WatchEvents>().SelectMany(events => events.Events)
                    .Where(change => change.Type == ChangeType.Put)
                    .Select(change => (change.Revision, change.Kv.Key, change.Kv.Value)));
            }
        }

        return witnesses == 0
            ? null
            : history.Operations.Count(operation =>
                operation is { Request: PutRequest put, Outcome: { IsOk: true, Response: { } answer } }
                && !delivered.Contains((answer.Revision, put.Key, put.Value)));
    }
}
