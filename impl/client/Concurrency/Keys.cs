using Google.Protobuf;
using Vigil.Api;

namespace Vigil.Client.Concurrency;

/// <summary>Requests and comparisons that the recipes share.</summary>
internal static class Keys
{
    /// <summary>Succeeds while a key has the given creation revision; with 0, while the key does not exist.</summary>
    public static Compare IsAsMade(ByteString key, long createRevision) => new()
    {
        Key = key,
        Target = Compare.Types.CompareTarget.Create,
        CreateRevision = createRevision,
    };

    /// <summary>Succeeds while a key has been put a number of times since its creation.</summary>
    public static Compare HasVersion(ByteString key, long version) =>
        new() { Key = key, Target = Compare.Types.CompareTarget.Version, Version = version };

    /// <summary>The prefix of the keys below a name: the name and a slash.</summary>
    public static ByteString Below(ByteString name) => ByteString.CopyFrom([.. name.Span, (byte)'/']);

    public static RequestOp Get(ByteString key) => new() { RequestRange = new RangeRequest { Key = key } };

    public static RequestOp Put(ByteString key, ByteString value, long lease) =>
        new() { RequestPut = new PutRequest { Key = key, Value = value, Lease = lease } };

    public static RequestOp Delete(ByteString key) =>
        new() { RequestDeleteRange = new DeleteRangeRequest { Key = key } };

    /// <summary>Reads the keys of a range in the order of their creation.</summary>
    public static RangeRequest ByAge(KeySelector range, bool newestFirst, long limit) => new()
    {
        Key = range.Key,
        RangeEnd = range.RangeEnd,
        SortTarget = RangeRequest.Types.SortTarget.Create,
        SortOrder = newestFirst ? RangeRequest.Types.SortOrder.Descend : RangeRequest.Types.SortOrder.Ascend,
        Limit = limit,
    };

    /// <summary>The options of a recipe's watch, which continues after a read.</summary>
    public static ClientWatchOptions After(ResponseHeader read, ClientWatchOptions options) =>
        options with { StartRevision = read.Revision + 1, Origin = StoreMark.Of(read) };

    /// <summary>Waits for a change to a range of keys.</summary>
    /// <param name="session">The session whose client watches; it is lost if the store is reset.</param>
    /// <param name="options">The keys and the kinds of changes to wait for.</param>
    /// <param name="read">The header of the caller's last read of the keys.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <param name="ends">Whether a response ends the wait; null if any change does.</param>
    /// <returns>May complete without a change: callers must read the keys again.</returns>
    public static async Task ChangeAsync(
        Session session,
        ClientWatchOptions options,
        ResponseHeader read,
        CancellationToken cancellationToken,
        Func<WatchResponse, bool>? ends = null)
    {
        try
        {
            await foreach (var response in session.Client.WatchAsync(After(read, options), cancellationToken))
            {
                if (ends?.Invoke(response) ?? response.Events.Count > 0)
                {
                    return;
                }
            }
        }
        catch (StoreResetException reset)
        {
            session.Lose(reset);
        }
        catch (WatchCompactedException)
        {
            // The changes are no longer available, but the caller can read the current state.
        }
    }
}
