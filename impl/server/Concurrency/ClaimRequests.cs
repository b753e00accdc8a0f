using System.Text;
using Google.Protobuf;
using Vigil.Api;
using Vigil.Core;
using Vigil.Server.Mapping;

namespace Vigil.Server.Concurrency;

/// <summary>The format of claims in the store, and the requests for them.</summary>
internal static class ClaimRequests
{
    /// <summary>The key of a lease's claim. As in Go, negative numbers are written in hex with a sign.</summary>
    public static ByteString KeyOf(ByteString name, long lease) => ByteString.CopyFrom(
        [.. First(name).Span, .. Encoding.ASCII.GetBytes($"{(lease < 0 ? "-" : "")}{Int128.Abs(lease):x}")]);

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

    /// <summary>Succeeds if no claim to a name was created before a revision.</summary>
    public static Api.Compare NoneBefore(ByteString name, long createRevision) => new()
    {
        Key = First(name),
        RangeEnd = End(name),
        Target = Api.Compare.Types.CompareTarget.Create,
        Result = Api.Compare.Types.CompareResult.Greater,
        CreateRevision = createRevision - 1,
    };

    /// <summary>Finds the oldest claim, which is the owner.</summary>
    public static RangeRequest Oldest(ByteString name) => new()
    {
        Key = First(name),
        RangeEnd = End(name),
        SortTarget = RangeRequest.Types.SortTarget.Create,
        SortOrder = RangeRequest.Types.SortOrder.Ascend,
        Limit = 1,
    };

    /// <summary>Finds the newest claim that is older than a revision.</summary>
    public static RangeRequest NewestBefore(ByteString name, long createRevision) => new()
    {
        Key = First(name),
        RangeEnd = End(name),
        SortTarget = RangeRequest.Types.SortTarget.Create,
        SortOrder = RangeRequest.Types.SortOrder.Descend,
        MaxCreateRevision = createRevision - 1,
        Limit = 1,
    };

    private static ByteString First(ByteString name) => ByteString.CopyFrom([.. name.Span, (byte)'/']);

    /// <summary>The end of the range of keys that start with the name and a slash.</summary>
    private static ByteString End(ByteString name) => ByteString.CopyFrom([.. name.Span, (byte)'/' + 1]);
}
