using Google.Protobuf;
using Vigil.Api;

namespace Vigil.Client;

/// <summary>
/// What earlier responses have proved about the history of a store. A later response that contradicts it shows that the
/// store was reset.
/// </summary>
/// <remarks>
/// Vigil names its history by epochs, so one read decides whether the history contains the revision. etcd has no such
/// name. There, the mark has the highest revision that the store has reported, a key that the watch has seen, and the
/// start of its <see cref="QuietRevisions"/>.
/// </remarks>
/// <param name="ClusterId">The store's cluster ID; 0 if it is unknown.</param>
/// <param name="Revision">A revision that the store has reached; 0 if none is known.</param>
/// <param name="Epoch">The epoch of that revision, or a later epoch of its history; 0 if it has no name.</param>
/// <param name="Key">The key that was delivered last; null if there is none, or if the epoch makes it needless.</param>
/// <param name="QuietFrom">
/// The first revision that the watch has passed since its last event. 0 if there is no such revision, or if the epoch
/// makes it needless.
/// </param>
internal readonly record struct StoreMark(
    ulong ClusterId, long Revision, long Epoch = 0, SeenKey? Key = null, long QuietFrom = 0)
{
    /// <summary>Whether it proves only the empty store of revision 1, with which every history begins.</summary>
    private bool PrecedesWrites => Revision == 1 || (Revision == 0 && Epoch != 0);

    /// <summary>What the response to a unary request proves.</summary>
    public static StoreMark Of(ResponseHeader header) => new(header.ClusterId, header.Revision, header.Epoch);

    /// <summary>What a snapshot or another response that was made from a read proves.</summary>
    public static StoreMark OfFirst(WatchResponse read)
    {
        var pairs = read.Snapshot?.Kvs ?? read.Events.Select(static change => change.Kv);
        return read.Header.Epoch == 0 && pairs.MaxBy(static pair => pair.ModRevision) is { } newest
            ? Of(read.Header) with { Key = SeenKey.Of(newest, read.Header.Revision) }
            : Of(read.Header);
    }

    /// <summary>A linearizable read whose only purpose is its header.</summary>
    /// <param name="key">Any key that the user may read.</param>
    public static RangeRequest Probe(ByteString key) => new() { Key = key, CountOnly = true };

    /// <summary>The mark of a watch that was at the revision <paramref name="next"/>, after a response.</summary>
    public StoreMark After(WatchResponse response, long next)
    {
        if (response.Events is not [.., var last])
        {
            return response.MayOvertakeEvents ? this : AfterQuiet(next, response.Header.Revision, response.Header);
        }

        var mark = At(last.Kv.ModRevision, response.Header);
        return mark.Epoch == 0 ? mark with { Key = SeenKey.OfLast(response.Events) ?? Key, QuietFrom = 0 } : mark;
    }

    /// <summary>The mark of a watch that has had no event in a range of revisions, inclusive.</summary>
    public StoreMark AfterQuiet(long first, long last, ResponseHeader header) =>
        (QuietFrom == 0 && first <= last ? this with { QuietFrom = first } : this).At(last, header);

    /// <summary>The mark of a watch that continues from a revision, in a store that has passed verification.</summary>
    /// <remarks>A watch that is behind keeps its epoch, so it survives the loss of later epochs.</remarks>
    public StoreMark ContinuedIn(ResponseHeader present, long next) => Epoch != 0 && Revision >= next - 1
        ? this with { ClusterId = present.ClusterId }
        : At(Math.Min(next - 1, present.Revision), present);

    /// <summary>Removes a key that is outside a range, because the user might not be allowed to read it.</summary>
    public StoreMark Within(KeySelector range) =>
        Key is null || range.Contains(Key.Key) ? this : this with { Key = null };

    /// <summary>Whether a store that contains this mark also contains the position of another watch.</summary>
    /// <param name="next">The position of this mark's watch, which has all events of the other watch.</param>
    /// <param name="other">The other watch's mark when it began to receive the responses of this one.</param>
    /// <param name="otherNext">The other watch's position.</param>
    public bool Covers(long next, StoreMark other, long otherNext) =>
        otherNext <= next && (other.QuietFrom == 0 || other.QuietFrom >= (QuietFrom > 0 ? QuietFrom : next));

    /// <summary>Makes a read ask whether the store's history contains this mark.</summary>
    public RangeRequest AskIn(RangeRequest read)
    {
        (read.SeenEpoch, read.SeenRevision) = (Epoch, Epoch == 0 ? 0 : Revision);
        return read;
    }

    /// <summary>Checks the response to a linearizable read that has asked for this mark.</summary>
    /// <returns>Null if the response shows no reset.</returns>
    public StoreResetException? FindReset(RangeResponse response) => response switch
    {
        { HasContainsSeen: true, ContainsSeen: true } => null,
        { Header: var header } when IsOtherCluster(header) => OtherCluster(header),
        { Header: var header } when header.Revision < Revision =>
            new(header, $"its revision went back from {Revision} to {header.Revision}"),
        { HasContainsSeen: true } => new(response.Header, $"it has lost or replaced revision {Revision}"),
        _ => null,
    };

    /// <summary>Checks that the store's history contains this mark.</summary>
    /// <param name="key">Any key that the user may read.</param>
    /// <param name="read">Sends a read.</param>
    /// <returns>A header of the present store.</returns>
    /// <exception cref="StoreResetException">The store was reset.</exception>
    public async Task<ResponseHeader> VerifyAsync(ByteString key, Func<RangeRequest, Task<RangeResponse>> read)
    {
        var (present, reset) = await ReadAsync(key, read);
        return reset is null ? present : throw reset;
    }

    /// <summary>Checks the store behind a response. Reads only if the response itself proves too little.</summary>
    /// <param name="header">The header of the response, whose member may lag behind its cluster.</param>
    /// <param name="key">Any key that the user may read.</param>
    /// <param name="read">Sends a read.</param>
    /// <param name="mayLackLeader">Whether to avoid linearizable reads, unless they must confirm a reset.</param>
    /// <inheritdoc cref="VerifyAsync(ByteString, Func{RangeRequest, Task{RangeResponse}})"/>
    public async ValueTask<ResponseHeader> VerifyAsync(
        ResponseHeader header, ByteString key, Func<RangeRequest, Task<RangeResponse>> read, bool mayLackLeader = false)
    {
        if (Epoch == 0 && IsOtherCluster(header))
        {
            throw OtherCluster(header);
        }

        if (header.Revision >= Revision)
        {
            if (Key is null && (Epoch == 0 || Epoch == header.Epoch))
            {
                return header;
            }

            if (mayLackLeader && await ReadAsync(key, Locally(read)) is (var present, Reset: null))
            {
                return present;
            }
        }

        return await VerifyAsync(key, read);
    }

    /// <summary>Checks that the store has no event in the revisions that a watch has passed without one.</summary>
    /// <param name="present">A header of the present store.</param>
    /// <param name="watch">The options of the watch.</param>
    /// <param name="next">The first revision that the watch has not passed.</param>
    /// <param name="read">Sends a read.</param>
    /// <param name="mayLackLeader">Whether to avoid linearizable reads, unless they must confirm a reset.</param>
    /// <exception cref="StoreResetException">The store was reset.</exception>
    public async ValueTask VerifyQuietAsync(
        ResponseHeader present,
        ClientWatchOptions watch,
        long next,
        Func<RangeRequest, Task<RangeResponse>> read,
        bool mayLackLeader = false)
    {
        if (QuietFrom == 0)
        {
            return;
        }

        var quiet = new QuietRevisions(watch, QuietFrom, next - 1);
        if (!(mayLackLeader && await quiet.MayBeInStoreAsync(Locally(read))) && !await quiet.MayBeInStoreAsync(read))
        {
            throw new StoreResetException(present, $"it has replaced revisions {QuietFrom} to {next - 1}");
        }
    }

    private static Func<RangeRequest, Task<RangeResponse>> Locally(Func<RangeRequest, Task<RangeResponse>> read) =>
        request => read(new(request) { Serializable = true });

    /// <summary>The mark of a watch that a response has advanced through a revision.</summary>
    private StoreMark At(long revision, ResponseHeader header) => header.Epoch == 0
        ? new(header.ClusterId, Math.Max(Revision, header.Revision), Epoch: 0, Key, QuietFrom)
        : new(header.ClusterId, revision, header.Epoch);

    private async Task<(ResponseHeader Present, StoreResetException? Reset)> ReadAsync(
        ByteString key, Func<RangeRequest, Task<RangeResponse>> read)
    {
        var response = await read(AskIn(Probe(key)));
        var reset = FindReset(response);
        if (reset is null && Key is not null && !await Key.MayBeInStoreAsync(read))
        {
            reset = new(response.Header, $"it has replaced revision {Key.Revision}");
        }

        return (response.Header, reset);
    }

    private StoreResetException OtherCluster(ResponseHeader header) =>
        new(header, $"its cluster ID changed from {ClusterId:x} to {header.ClusterId:x}");

    private bool IsOtherCluster(ResponseHeader header) =>
        !PrecedesWrites && ClusterId != 0 && header.ClusterId != 0 && header.ClusterId != ClusterId;
}
