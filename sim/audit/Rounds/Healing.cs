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
            var puts = await clients.PutAllAsync();
            var deletes = await clients.DeleteAllAsync();
            if (puts is not { IsOk: true, Response: { } put } || deletes is not { IsOk: true, Response: { } delete })
            {
                if (servers.Complaint() is not null)
                {
                    return final;
                }

                continue;
            }

            while (!seen.Watches.All(watch => HasLast(watch, put.Revision, delete.Revision))
                && TimeProvider.System.GetElapsedTime(begin) < timeout)
            {
                await Task.Delay(10);
            }

            // A write with an unknown outcome may have been applied after the final ones; then repeat them.
            final = await clients.ReadRevisionAsync();
            if (final == delete.Revision)
            {
                return final;
            }
        }

        return final;
    }

    /// <summary>Whether a watch has received the changes at two revisions, as far as it requested them.</summary>
    private static bool HasLast(WatchRecord watch, long put, long delete)
    {
        var request = watch.Request;
        if (!watch.IsLive || (request.NoPut && request.NoDelete) || request.StartRevision > put
            || request.StartRevision < 0)
        {
            return true;
        }

        var upTo = request.NoDelete ? put : delete;
        return watch.Items.Any(item => item switch
        {
            WatchEvents events => events.HeaderRevision >= upTo && events.Events[^1].Revision >= upTo,
            WatchProgress progress => progress.HeaderRevision >= upTo,
            WatchCreated created => request.StartRevision == 0 && created.HeaderRevision >= upTo,
            _ => false,
        });
    }
}
