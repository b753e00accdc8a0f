using System.Runtime.CompilerServices;
using Vigil.Core;

namespace Vigil.Embedded;

/// <summary>Reads a range page by page, at the revision of the first page.</summary>
internal static class RangeScan
{
    private const int FirstPageKeys = 4;
    private const int PageGrowth = 4;
    private const int MaxPageKeys = 256;
    private const int PageBytes = 1 << 20;

    public static async IAsyncEnumerable<KeyValue> ReadAsync(
        IStoreBackend backend, RangeOp request, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using var hold = backend.HoldHistory(request.Revision);
        var remaining = request.Limit > 0 ? request.Limit : long.MaxValue;

        // The pages have no filters, because etcd visits the whole range for each filtered read.
        var whole = new RangeOp(request.Range)
        {
            Revision = request.Revision,
            SortOrder = request.SortOrder == SortOrder.Ascend ? SortOrder.None : request.SortOrder,
            KeysOnly = request.KeysOnly,
        };
        await foreach (var page in backend.ReadPagesAsync(whole, cancellationToken))
        {
            hold?.Renew();
            foreach (var pair in page.Kvs.Where(pair => PassesFilters(pair, request)))
            {
                backend.ThrowIfEnded(cancellationToken);
                yield return pair;
                hold?.Renew();
                if (--remaining == 0)
                {
                    yield break;
                }
            }
        }
    }

    /// <summary>Reads the pages of a store in this process, for which a page costs only its own keys.</summary>
    public static async IAsyncEnumerable<RangeResult> ReadPagesAsync(
        StoreEngine engine, RangeOp request, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using var held = new HeldResult(engine);
        var next = request with { Limit = FirstPageKeys, SkipsCount = true };
        while (true)
        {
            var page = await held.ReadPageAsync(next, cancellationToken);
            yield return page;
            if (!page.More)
            {
                yield break;
            }

            next = After(next, page, Math.Min(PageBytes, held.SpareBytes));
        }
    }

    private static RangeOp After(RangeOp request, RangeResult page, long pageBytes)
    {
        var lastKey = page.Kvs[^1].Key;
        var fittingKeys = pageBytes / page.Kvs.Max(static pair => (long)IndexEntry.OverheadBytes + pair.SizeBytes);
        return request with
        {
            Range = request.SortOrder == SortOrder.Descend
                ? request.Range with { End = lastKey }
                : request.Range with { Key = lastKey.Successor() },
            Revision = request.Revision > 0 ? request.Revision : page.Revision,
            Limit = Math.Clamp(Math.Min(fittingKeys, request.Limit * PageGrowth), 1, MaxPageKeys),
        };
    }

    private static bool PassesFilters(KeyValue pair, RangeOp request) =>
        IsBetween(pair.ModRevision, request.MinModRevision, request.MaxModRevision)
        && IsBetween(pair.CreateRevision, request.MinCreateRevision, request.MaxCreateRevision);

    private static bool IsBetween(long revision, long min, long max) =>
        revision >= min && (max == 0 || revision <= max);
}
