using Google.Protobuf;
using Vigil.Api;

namespace Vigil.Client.Concurrency;

/// <summary>The claims that compete for a lock or an election. Other keys can lie between them.</summary>
/// <param name="range">The range that contains the claims.</param>
/// <param name="prefixes">The prefixes that the claims directly follow.</param>
internal sealed class Rivals(KeySelector range, params ByteString[] prefixes)
{
    /// <summary>Selects the claims that directly follow one prefix.</summary>
    public Rivals(ByteString prefix)
        : this(KeySelector.Prefix(prefix.Span), prefix)
    {
    }

    public KeySelector Range => range;

    /// <summary>Returns the claims of a response, in its order.</summary>
    public List<KeyValue> In(RangeResponse response) =>
    [
        .. response.Kvs.Where(kv => prefixes.Any(prefix => ClaimKeys.IsClaim(prefix.Span, kv.Key.Span, kv.Lease))),
    ];

    /// <summary>Reads the oldest or newest claims, and skips other keys.</summary>
    /// <param name="count">The number of claims to find.</param>
    /// <param name="newestFirst">The order of the claims.</param>
    /// <param name="read">Sends a request; called again if other keys have filled the response.</param>
    /// <returns>Fewer than <paramref name="count"/> claims only if there are no more.</returns>
    public async Task<(List<KeyValue> Claims, ResponseHeader Header)> FindAsync(
        int count, bool newestFirst, Func<RangeRequest, Task<RangeResponse>> read)
    {
        for (long limit = count; ; limit *= ClaimKeys.LimitGrowth)
        {
            var found = await read(Keys.ByAge(range, newestFirst, limit));
            var claims = In(found);
            if (claims.Count >= count || !found.More)
            {
                return (claims, found.Header);
            }
        }
    }
}
