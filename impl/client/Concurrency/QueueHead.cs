using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;

namespace Vigil.Client.Concurrency;

/// <summary>Finds the oldest items that no consumer holds, and remembers those of a long queue. Thread-safe.</summary>
/// <remarks>
/// To list keys by age, the server visits the whole queue. A new or moved item is younger than all listed items, so one
/// list serves until its items are gone. Threads can overwrite each other's list, because an earlier one is also valid.
/// </remarks>
internal sealed class QueueHead(VigilClient client, QueueKeys keys)
{
    /// <summary>The fewest keys that one transaction checks, for which a server's limit is always enough.</summary>
    private const int MinChecked = 8;

    private const int MaxListed = 4096;

    private volatile KeyValue[] _oldest = [];

    /// <summary>The number of keys to list next. It grows while the queue is longer than its lists.</summary>
    private volatile int _limit = ClaimKeys.LimitGrowth;

    /// <summary>The most keys that one transaction checks. It is just below the default limit of operations.</summary>
    private volatile int _maxChecked = 127;

    /// <summary>The number of remembered items that the last search found gone or held.</summary>
    private volatile int _passed;

    /// <summary>Finds free items, oldest first, without their values.</summary>
    /// <param name="count">The number of items to find. The result has fewer only if the queue has no more.</param>
    /// <param name="others">Keys that are known not to be items.</param>
    /// <param name="cancellationToken">Cancels the reads.</param>
    public async Task<QueueLook> FindFreeAsync(
        int count, HashSet<ByteString> others, CancellationToken cancellationToken)
    {
        try
        {
            if (await FindRememberedAsync(count, others, cancellationToken) is { } remembered)
            {
                return remembered;
            }
        }
        catch (RpcException e) when (EtcdErrors.TooManyOps.Is(e) && _maxChecked > MinChecked)
        {
            _maxChecked = MinChecked;
        }

        for (long limit = _limit; ; limit *= ClaimKeys.LimitGrowth)
        {
            var list = Keys.ByAge(keys.Items, newestFirst: false, limit);
            (list.SortTarget, list.KeysOnly) = (RangeRequest.Types.SortTarget.Mod, true);
            var (holds, reads, header) = await LookAsync([list], cancellationToken);
            var listed = reads[0];
            KeyValue[] items = [.. listed.Kvs.Where(item => keys.IsItem(item.Key) && !others.Contains(item.Key))];
            _oldest = listed.Count > ClaimKeys.LimitGrowth ? items : [];
            _limit = listed.More ? Math.Min(MaxListed, _limit * ClaimKeys.LimitGrowth) : ClaimKeys.LimitGrowth;
            List<KeyValue> free = [.. items.Where(item => !holds.Contains(keys.HoldOf(item.Key))).Take(count)];
            if (free.Count == count || !listed.More)
            {
                return new QueueLook(free, holds.Count > 0, header);
            }
        }
    }

    /// <returns>Null if too few of the remembered items are free.</returns>
    private async Task<QueueLook?> FindRememberedAsync(
        int count, HashSet<ByteString> others, CancellationToken cancellationToken)
    {
        var (oldest, step) = (_oldest, Math.Clamp(count + (2 * _passed), MinChecked, _maxChecked));
        List<KeyValue> present = [];
        for (var next = 0; present.Count + oldest.Length - next >= count && next < oldest.Length; step = _maxChecked)
        {
            var candidates = oldest[next..Math.Min(oldest.Length, next + step)];
            next += candidates.Length;
            var (holds, reads, header) = await LookAsync(
                candidates.Select(static item => new RangeRequest { Key = item.Key, KeysOnly = true }),
                cancellationToken);
            present.AddRange(candidates.Where((item, index) =>
                reads[index].Kvs is [var now] && now.ModRevision == item.ModRevision && !others.Contains(item.Key)));
            _oldest = [.. present, .. oldest.AsSpan(next)];
            List<KeyValue> free = [.. present.Where(item => !holds.Contains(keys.HoldOf(item.Key)))];
            if (free.Count >= count)
            {
                _passed = next - free.Count;
                return new QueueLook(free[..count], holds.Count > 0, header);
            }
        }

        return null;
    }

    /// <summary>Reads the keys of the holds, and other keys, at one revision.</summary>
    private async Task<(HashSet<ByteString> Holds, RangeResponse[] Reads, ResponseHeader Header)> LookAsync(
        IEnumerable<RangeRequest> reads, CancellationToken cancellationToken)
    {
        var holds = new RangeRequest { Key = keys.Holds.Key, RangeEnd = keys.Holds.RangeEnd, KeysOnly = true };
        var look = new TxnRequest
        {
            Success = { reads.Prepend(holds).Select(static read => new RequestOp { RequestRange = read }) },
        };
        var found = await client.RetryForever.TxnAsync(look, cancellationToken);
        return (
            [.. found.Responses[0].ResponseRange.Kvs.Select(static kv => kv.Key)],
            [.. found.Responses.Skip(1).Select(static response => response.ResponseRange)],
            found.Header);
    }
}

/// <summary>The oldest free items of a queue, and whether consumers hold other items.</summary>
internal sealed record QueueLook(List<KeyValue> Free, bool HasHolds, ResponseHeader Header);
