using Vigil.Model;
using Vigil.Sim.Harness;

namespace Vigil.Sim.Audit;

/// <summary>
/// The simplest check, independent of the oracle: a watch from the first revision must deliver every acknowledged
/// put.
/// </summary>
internal static class LostPuts
{
    /// <summary>Counts the acknowledged puts that were never delivered; 0 if no such watch lasted.</summary>
    public static int Count(ExecutionHistory history)
    {
        var witnesses = history.Watches.Where(IsWitness).ToList();
        var delivered = witnesses.SelectMany(static watch => watch.Items.OfType<WatchEvents>())
            .SelectMany(static events => events.Events)
            .Where(static change => change.Type == ChangeType.Put)
            .Select(static change => (change.Revision, change.Kv.Key, change.Kv.Value))
            .ToHashSet();
        return witnesses.Count == 0 ? 0 : history.Operations.Count(operation =>
            operation is { Request: PutRequest put, Outcome: { IsOk: true, Response: { } answer } }
            && !delivered.Contains((answer.Revision, put.Key, put.Value)));
    }

    private static bool IsWitness(WatchRecord watch) =>
        watch is { IsLive: true, Request: { StartRevision: 1, NoPut: false, Range: var range } }
        && range.Contains(Blob.Utf8("k0")) && range.Contains(Blob.Utf8($"k{RoundClients.Keys - 1}"));
}
