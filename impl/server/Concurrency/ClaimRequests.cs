using Google.Protobuf;
using Vigil.Api;
using Vigil.Core;
using Vigil.Replica;

namespace Vigil.Server.Concurrency;

/// <summary>The format of claims in the store, and the requests for them.</summary>
internal static class ClaimRequests
{
    /// <summary>The key of a lease's claim.</summary>
    public static ByteString KeyOf(ByteString name, long lease) =>
        ByteString.CopyFrom([.. First(name).Span, .. ClaimKeys.FormatLease(lease)]);

    /// <summary>Whether a key is a claim to a name, and not another key that begins with the name.</summary>
    public static bool IsClaim(ByteString name, ReadOnlySpan<byte> key, long lease) =>
        ClaimKeys.IsClaim(First(name).Span, key, lease);

    /// <summary>Returns the first claim to a name in a response; null if there is none.</summary>
    public static Api.KeyValue? FirstIn(RangeResponse response, ByteString name) =>
        response.Kvs.FirstOrDefault(kv => IsClaim(name, kv.Key.Span, kv.Lease));

    /// <summary>The range of all claims to a name.</summary>
    public static KeyRange RangeOf(ByteString name) => WireBytes.ToRange(First(name), End(name));

    /// <summary>
    /// Compares whether a key still is the one that was created at a revision, even if it was overwritten since.
    /// </summary>
    public static Api.Compare IsAsMade(ByteString key, long createRevision) => new()
    {
        Key = key,
        Target = Api.Compare.Types.CompareTarget.Create,
        CreateRevision = createRevision,
    };

    /// <summary>Reads the oldest keys under a name. The first claim among them is the owner.</summary>
    public static RangeRequest Oldest(ByteString name, long limit) => new()
    {
        Key = First(name),
        RangeEnd = End(name),
        SortTarget = RangeRequest.Types.SortTarget.Create,
        SortOrder = RangeRequest.Types.SortOrder.Ascend,
        Limit = limit,
    };

    /// <summary>Reads the newest keys under a name that are older than a revision.</summary>
    public static RangeRequest NewestBefore(ByteString name, long createRevision, long limit) => new()
    {
        Key = First(name),
        RangeEnd = End(name),
        SortTarget = RangeRequest.Types.SortTarget.Create,
        SortOrder = RangeRequest.Types.SortOrder.Descend,
        MaxCreateRevision = createRevision - 1,
        KeysOnly = true,
        Limit = limit,
    };

    private static ByteString First(ByteString name) => ByteString.CopyFrom([.. name.Span, (byte)'/']);

    /// <summary>The end of the range of keys that start with the name and a slash.</summary>
    private static ByteString End(ByteString name) => ByteString.CopyFrom([.. name.Span, (byte)'/' + 1]);
}
