using Grpc.Core;
using Vigil.Api;

namespace Vigil.Client;

/// <summary>The revisions that a watch has passed without an event. A store with an event there was reset.</summary>
/// <remarks>
/// A watch of these revisions would make etcd read every change to any key in them. Instead, this class compares the
/// watched keys at both ends. That can't reveal a key that was both created and deleted in between.
/// </remarks>
/// <param name="watch">The watched keys, and the kinds of events.</param>
/// <param name="first">The first revision.</param>
/// <param name="last">The last revision, inclusive.</param>
internal sealed class QuietRevisions(ClientWatchOptions watch, long first, long last)
{
    /// <summary>Reads the watched keys, and returns false if the store has an event in these revisions.</summary>
    public async Task<bool> MayBeInStoreAsync(Func<RangeRequest, Task<RangeResponse>> read)
    {
        try
        {
            var (countedAt, count) = watch.NoDelete ? default : await CountEarliestAsync(read);
            var plan = new PagePlan(new RangeRequest(watch.ToRangeRequest()) { Revision = last, KeysOnly = true });
            var remaining = 0L;
            while (!plan.IsComplete)
            {
                var response = await read(plan.Next());
                if (!watch.NoPut && response.Kvs.Any(pair => pair.ModRevision >= first))
                {
                    return false;
                }

                var isPage = plan.Take(response, headroom: double.MaxValue);
                remaining += isPage ? response.Kvs.Count(pair => pair.CreateRevision <= countedAt) : 0;
            }

            return remaining >= count;
        }
        catch (RpcException e) when (EtcdErrors.FutureRev.Is(e))
        {
            return false;
        }
        catch (RpcException e) when (EtcdErrors.Compacted.Is(e))
        {
            // Nothing is left to compare. If the watch needs compacted history, its server reports that.
            return true;
        }
    }

    /// <summary>Counts the keys before these revisions, or else at the earliest one that isn't compacted.</summary>
    /// <remarks>etcd's error doesn't name the compacted revision, so bisection finds it.</remarks>
    /// <returns>A count of 0 if all revisions are compacted.</returns>
    private async Task<(long Revision, long Count)> CountEarliestAsync(Func<RangeRequest, Task<RangeResponse>> read)
    {
        var revision = Math.Max(1, first - 1);
        var (compacted, readable, count) = (revision - 1, last + 1, 0L);
        for (; readable - compacted > 1; revision = compacted + ((readable - compacted) / 2))
        {
            try
            {
                var response = await read(new(watch.ToRangeRequest()) { Revision = revision, CountOnly = true });
                (readable, count) = (revision, response.Count);
            }
            catch (RpcException e) when (EtcdErrors.Compacted.Is(e))
            {
                compacted = revision;
            }
        }

        return (readable, count);
    }
}
