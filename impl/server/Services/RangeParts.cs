using Vigil.Api;
using Vigil.Core;
using Vigil.Replica;
using Vigil.Server.Mapping;

namespace Vigil.Server;

/// <summary>Reads a range in parts that each fit into a message, all at the same revision. Not thread-safe.</summary>
/// <remarks>
/// Source: etcd 3.7 <c>rangeStream</c>. If its revision is compacted meanwhile, the next part fails like any read of
/// that revision.
/// </remarks>
/// <param name="whole">The requested range, in the order of keys.</param>
/// <param name="bytes">The approximate size of a part in bytes.</param>
internal sealed class RangeParts(RangeOp whole, int bytes)
{
    private const long FirstPairs = 10;

    private long _left = whole.Limit > 0 ? whole.Limit : long.MaxValue;
    private RangeResult? _first;

    /// <summary>The next part to read.</summary>
    public RangeOp Next { get; private set; } = whole.CountOnly
        ? whole
        : whole with { Limit = whole.Limit > 0 ? Math.Min(whole.Limit, FirstPairs) : FirstPairs };

    /// <summary>Whether the whole range was read.</summary>
    public bool IsOver { get; private set; }

    /// <summary>Takes the result of reading <see cref="Next"/>, and determines the next part.</summary>
    /// <returns>The response to send. Only the last one has a header and the total count.</returns>
    public RangeResponse Take(RangeResult part, Func<long, ResponseHeader> header)
    {
        _first ??= part with { Kvs = [] };
        _left -= part.Kvs.Count;
        IsOver = !part.More || _left == 0 || whole.CountOnly;
        if (IsOver)
        {
            return (part with { Count = _first.Count }).ToWire(header(_first.Revision));
        }

        var sent = (part with { Count = 0, More = false }).ToWire(header: null);
        var lastKey = part.Kvs is PinnedPairs pinned ? pinned.Entries[^1].Key : part.Kvs[^1].Key;
        Next = Next with
        {
            Range = new KeyRange(lastKey.Successor(), whole.Range.End),
            Revision = whole.Revision > 0 ? whole.Revision : _first.Revision,
            Limit = Math.Min(_left, PairsAfter(PacedEncoder.SizeOf(sent))),
            SkipsCount = true,
        };
        return sent;
    }

    private long PairsAfter(int size) => size < bytes / 2 ? Next.Limit * 2
        : size / 2 > bytes ? Math.Max(1, Next.Limit / 2)
        : Next.Limit;
}
