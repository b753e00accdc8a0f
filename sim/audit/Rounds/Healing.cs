using Vigil.Model;
using Vigil.Sim.Harness;

namespace Vigil.Sim.Audit;

/// <summary>The end of a round, after all faults: final writes that every live watch must receive.</summary>
internal sealed class Healing(
    AuditServers servers, RoundClients clients, ExecutionHistory seen, TimeSpan timeout)
{
    /// <summary>
    /// Waits until every live watch has received the final writes, or until the time-out.
    /// </summary>
    /// <returns>The store's last revision; null when no server responds.</returns>
    public async Task<long?> ConvergeAsync()
    {
        long? final = null;
        var begin = TimeProvider.System.GetTimestamp();
        while (TimeProvider.System.GetElapsedTime(begin) < timeout)
        {
            if (await WriteAllAsync() is not { } writes)
            {
                if (servers.Complaint() is not null)
                {
                    return final;
                }

                continue;
            }

            while (!seen.Watches.All(watch => HasLast(watch, writes))
                && TimeProvider.System.GetElapsedTime(begin) < timeout)
            {
                await Task.Delay(10);
            }

            // A write with an unknown outcome may have been applied after the final ones; then repeat them.
            final = await clients.ReadRevisionAsync();
            if (final == writes[^1].Revision)
            {
                return final;
            }
        }

        return final;
    }

    /// <summary>Whether a watch has received the last of the final writes that it wants.</summary>
    private static bool HasLast(WatchRecord watch, List<(ChangeType Type, Blob Key, long Revision)> writes)
    {
        var request = watch.Request;
        var upTo = writes.FindLast(write => request.Wants(write.Type, write.Key)).Revision;
        return !watch.IsLive || request.StartRevision < 0 || (watch.Items.Count > 0 && request.StartRevision > upTo)
            || watch.Items.Any(item => item switch
            {
                WatchEvents events => events.Events[^1].Revision >= upTo,
                WatchProgress progress => progress.HeaderRevision >= upTo,
                WatchCreated created => upTo == 0 || (request.StartRevision == 0 && created.HeaderRevision >= upTo),
                _ => false,
            });
    }

    /// <summary>Puts and deletes each key that a watch can want; the result is null if a call failed.</summary>
    private async Task<List<(ChangeType Type, Blob Key, long Revision)>?> WriteAllAsync()
    {
        List<(ChangeType, Blob, long)> writes = [];
        var keys = Enumerable.Range(-EdgeCaseKeys.Count, EdgeCaseKeys.Count + RoundClients.Keys)
            .Where(key => key >= 0 || seen.Watches.Any(watch => watch.Request.Range.Key == EdgeCaseKeys.KeyOf(key)));
        foreach (var (number, key) in keys.Select(static key => (key, EdgeCaseKeys.KeyOf(key))).ToList())
        {
            if (await clients.PutAsync(number) is not { IsOk: true, Response: { } put }
                || await clients.CallAsync(new DeleteRangeRequest(KeyRange.Of(key)))
                    is not { IsOk: true, Response: { } delete })
            {
                return null;
            }

            writes.AddRange((ChangeType.Put, key, put.Revision), (ChangeType.Delete, key, delete.Revision));
        }

        return writes;
    }
}
