using System.Numerics;
using Google.Protobuf;
using Vigil.Api;

namespace Vigil.Client;

/// <summary>Chooses the requests that read a range page by page, in either key order. Not thread-safe.</summary>
/// <remarks>
/// etcd counts the whole range of a request, whatever its limit. For a descending page, it also loads and sorts that
/// range. Pages of the whole remainder would therefore take quadratic time. Instead, a part with too many keys is
/// halved at a key between its bounds, and a read of one key gives the count and the first key of the upper half. On
/// Vigil, a page costs only its own keys, so nothing is halved.
/// </remarks>
internal sealed class PagePlan
{
    private const int FirstPageKeys = 4;
    private const int PageGrowth = 8;
    private const int MaxPageKeys = 2048;
    private const int PageBytes = 1 << 20;

    /// <summary>The pages that an ascending part can have. Counting a key costs much less than loading it.</summary>
    private const int AscendingPages = 2;

    private readonly RangeRequest _whole;

    /// <summary>The unread parts, with the next part on top.</summary>
    private readonly Stack<Part> _parts = [];
    private long _pageKeys;
    private long _fittingKeys = MaxPageKeys;
    private int _longestKey;

    /// <summary>Whether the server is Vigil; null before its first response.</summary>
    private bool? _hasCheapPages;

    /// <summary>The key from which the next request counts the top part; null if that request reads a page.</summary>
    private ByteString? _middle;

    /// <param name="whole">The range. It is sorted by key, and has no limit and no filter.</param>
    /// <param name="isOnePage">Whether to read the whole range with one request.</param>
    public PagePlan(RangeRequest whole, bool isOnePage = false)
    {
        (_whole, _pageKeys) = (whole, isOnePage ? 0 : FirstPageKeys);
        _parts.Push(new Part(whole.Key, whole.RangeEnd, Count: 0));
    }

    public bool IsComplete => _parts.Count == 0;

    private bool Descends => _whole.SortOrder == RangeRequest.Types.SortOrder.Descend;

    /// <summary>Creates the next request.</summary>
    public RangeRequest Next()
    {
        var part = _parts.Peek();
        _middle = _hasCheapPages switch
        {
            null when Descends && !part.End.IsEmpty => part.Key,
            false when part.Count > _fittingKeys * (Descends ? 1 : AscendingPages) => FindMiddle(part),
            _ => null,
        };
        return _middle is null
            ? new RangeRequest(_whole) { Key = part.Key, RangeEnd = part.End, Limit = _pageKeys }
            : new RangeRequest
            {
                Key = _middle,
                RangeEnd = part.End,
                Revision = _whole.Revision,
                Limit = 1,
                KeysOnly = true,
            };
    }

    /// <summary>Takes the response to the last request.</summary>
    /// <param name="response">The response.</param>
    /// <param name="headroom">How many times as long the next page may take.</param>
    /// <returns>Whether the response is a page of the range.</returns>
    public bool Take(RangeResponse response, double headroom)
    {
        var part = _parts.Pop();
        _hasCheapPages = response.Header.Epoch != 0;
        _longestKey = response.Kvs.Select(static pair => pair.Key.Length).Append(_longestKey).Max();
        if (_middle is not null)
        {
            Split(part, _middle, response);
            return false;
        }

        if (response.Kvs is [.., var last])
        {
            var (keys, rest) = (response.Kvs.Count, response.Count - response.Kvs.Count);
            var bytes = response.Kvs.Sum(static pair => (long)pair.CalculateSize());
            _fittingKeys = Math.Clamp(PageBytes / Math.Max(1, bytes / keys), 1, MaxPageKeys);
            _pageKeys = Math.Min(_fittingKeys, Math.Max(_pageKeys, (long)(keys * Math.Min(headroom, PageGrowth))));
            if (response.More)
            {
                _parts.Push(Descends
                    ? new Part(part.Key, last.Key, rest)
                    : new Part(ByteString.CopyFrom([.. last.Key.Span, 0]), part.End, rest));
            }
        }

        return true;
    }

    /// <summary>Makes the next page smaller, after one was too slow or too large.</summary>
    /// <returns>False if that is impossible.</returns>
    public bool TryShrink()
    {
        var canShrink = _pageKeys > 1;
        _pageKeys = canShrink ? Math.Max(1, _pageKeys / PageGrowth) : _pageKeys;
        return canShrink;
    }

    private void Split(Part part, ByteString middle, RangeResponse above)
    {
        if (middle.Equals(part.Key))
        {
            _parts.Push(part with { Count = above.Count });
        }
        else if (above.Kvs is [var first, ..])
        {
            var lower = new Part(part.Key, middle, part.Count - above.Count);
            var upper = new Part(first.Key, part.End, above.Count);
            _parts.Push(Descends ? lower : upper);
            _parts.Push(Descends ? upper : lower);
        }
        else
        {
            _parts.Push(part with { End = middle, EmptyHalves = part.EmptyHalves + 1 });
        }
    }

    /// <summary>Finds a key between the bounds, which it reads as fractions; null if they are too close.</summary>
    /// <remarks>
    /// Empty upper halves show that the keys have a long common prefix. The key then moves toward the lower bound in
    /// growing steps.
    /// </remarks>
    private ByteString? FindMiddle(Part part)
    {
        var length = Math.Max(_longestKey, part.Key.Length) + 1;
        var low = ToNumber(part.Key, length);
        var isOpenEnded = part.End.Equals(KeySelector.All.RangeEnd);
        var high = isOpenEnded ? BigInteger.One << (8 * length) : ToNumber(part.End, length);
        if (high - low < 2)
        {
            return null;
        }

        var middle = low + BigInteger.Max(1, (high - low) >> (1 << Math.Min(part.EmptyHalves / 2, 30)));
        var key = new byte[length];
        var digits = middle.ToByteArray(isUnsigned: true, isBigEndian: true);
        digits.CopyTo(key, length - digits.Length);
        return ByteString.CopyFrom(key.AsSpan().TrimEnd((byte)0));
    }

    private static BigInteger ToNumber(ByteString key, int length)
    {
        var digits = new byte[length];
        key.Span[..Math.Min(length, key.Length)].CopyTo(digits);
        return new BigInteger(digits, isUnsigned: true, isBigEndian: true);
    }

    /// <summary>An unread part of the range. Its count only decides whether to halve it.</summary>
    private readonly record struct Part(ByteString Key, ByteString End, long Count, int EmptyHalves = 0);
}
