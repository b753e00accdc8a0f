using Google.Protobuf;
using Vigil.Api;

namespace Vigil.Client.Concurrency;

/// <summary>Remembers the keys of the oldest items of a long queue. Thread-safe.</summary>
/// <remarks>
/// To list keys by age, the server visits the whole queue. A new item is younger than all listed items, so one list
/// serves until its items are gone. Threads can overwrite each other's list, because an earlier list is also valid.
/// </remarks>
internal sealed class QueueHead(QueueKeys keys)
{
    /// <summary>The number of keys whose existence one transaction checks.</summary>
    private const int MaxChecked = 8;

    private const int MaxListed = 4096;

    private volatile ByteString[] _oldest = [];
    private volatile int _limit = ClaimKeys.LimitGrowth;

    /// <summary>The number of keys to list next. It grows while the queue is longer than its lists.</summary>
    public int Limit => _limit;

    /// <summary>Keeps a list of the oldest keys, unless the whole queue is short.</summary>
    public void Remember(RangeResponse listed)
    {
        _oldest = listed.Count > ClaimKeys.LimitGrowth ? [.. listed.Kvs.Select(kv => kv.Key).Where(keys.IsItem)] : [];
        _limit = listed.More ? Math.Min(MaxListed, _limit * ClaimKeys.LimitGrowth) : ClaimKeys.LimitGrowth;
    }

    /// <summary>Returns the remembered keys that still exist and that no consumer holds, oldest first.</summary>
    public async IAsyncEnumerable<ByteString> FindFreeAsync(Func<IEnumerable<RangeRequest>, Task<QueueLook>> look)
    {
        var (oldest, holds) = (_oldest, new HashSet<ByteString>());
        for (var next = 0; next < oldest.Length;)
        {
            List<ByteString> candidates = [];
            for (; next < oldest.Length && candidates.Count < MaxChecked; next++)
            {
                if (!holds.Contains(keys.HoldOf(oldest[next])))
                {
                    candidates.Add(oldest[next]);
                }
            }

            var counts = candidates.Select(static key => new RangeRequest { Key = key, CountOnly = true });
            (holds, var reads, _) = await look(counts);
            var gone = candidates.Where((_, index) => reads[index].Count == 0).ToList();
            _oldest = oldest = [.. oldest[..next].Except(gone), .. oldest.AsSpan(next)];
            next -= gone.Count;
            foreach (var key in candidates.Except(gone).Where(key => !holds.Contains(keys.HoldOf(key))))
            {
                yield return key;
            }
        }
    }
}

/// <summary>The keys of a queue's holds, and the results of other reads, at one revision.</summary>
internal sealed record QueueLook(HashSet<ByteString> Holds, RangeResponse[] Reads, ResponseHeader Header);
