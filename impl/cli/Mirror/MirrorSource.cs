using Google.Protobuf;
using Vigil.Api;
using Vigil.Client;
using Vigil.Client.Concurrency;

namespace Vigil.Cli.Mirror;

/// <summary>Copies all keys with a prefix to another cluster, and then all changes in order.</summary>
/// <param name="client">The client of the source cluster.</param>
/// <param name="retry">Retries calls to the source cluster.</param>
/// <param name="prefix">The prefix of the keys, as <see cref="ByteText"/>; empty for all keys.</param>
/// <param name="newPrefix">The prefix that replaces it at the destination.</param>
internal sealed class MirrorSource(VigilClient client, RetryUntilReachable retry, string prefix, string newPrefix)
{
    private const int KeysAtOnce = 1000;

    private static readonly ByteString Notes = ByteString.CopyFromUtf8(new SessionOptions().JournalPrefix);

    private readonly KeySelector _range = KeySelector.Prefix(ByteText.ToBytes(prefix).Span);
    private readonly ByteString _prefix = ByteText.ToBytes(prefix);
    private readonly ByteString _newPrefix = ByteText.ToBytes(newPrefix);

    /// <summary>The last revision that was copied completely; 0 before the first.</summary>
    public long Revision { get; private set; }

    /// <summary>Whether the copied keys are themselves in the copied range, which would never end.</summary>
    /// <remarks>
    /// The clusters' ids are not sufficient: two etcd clusters that were started with the defaults have the same one.
    /// </remarks>
    public async Task<bool> IsEndlessAsync(MirrorTarget target, CancellationToken cancellationToken)
    {
        if (!_newPrefix.Span.StartsWith(_prefix.Span))
        {
            return false;
        }

        var mark = await target.MarkAsync(cancellationToken);

        // After a linearizable read, the member knows the mark if it belongs to the marked cluster.
        var read = new RangeRequest { Key = _range.Key, RangeEnd = _range.RangeEnd, KeysOnly = true, Limit = 1 };
        await retry.CallAsync(() => client.GetAsync(read, cancellationToken), cancellationToken);
        var found = await retry.CallAsync(
            () => client.GetLeaseAsync(mark.ID, withKeys: false, cancellationToken), cancellationToken);
        return found.Header.ClusterId == mark.Header.ClusterId && found.TTL >= 0;
    }

    /// <summary>Copies all existing keys at a single revision.</summary>
    /// <exception cref="Grpc.Core.RpcException">
    /// One of the clusters refused a request, for example because the revision was compacted meanwhile.
    /// </exception>
    public async Task CopyAsync(MirrorTarget target, CancellationToken cancellationToken)
    {
        var request = new RangeRequest { Key = _range.Key, RangeEnd = _range.RangeEnd, Limit = KeysAtOnce };
        while (true)
        {
            var page = await retry.CallAsync(
                () => client.GetAsync(request, cancellationToken), cancellationToken);
            request.Revision = request.Revision == 0 ? page.Header.Revision : request.Revision;
            foreach (var kv in page.Kvs.Where(IsMirrored))
            {
                await target.PutAsync(Rename(kv.Key), kv.Value, cancellationToken);
            }

            if (!page.More)
            {
                await target.FlushAsync(cancellationToken);
                Revision = request.Revision;
                return;
            }

            request.Key = ByteString.CopyFrom([.. page.Kvs[^1].Key.Span, 0]);
        }
    }

    /// <summary>Copies all changes from a revision on, until it is cancelled.</summary>
    /// <param name="from">The first revision, inclusive.</param>
    /// <param name="target">The destination.</param>
    /// <param name="cancellationToken">Stops the mirror.</param>
    /// <exception cref="WatchCompactedException">Some of the changes were compacted before they were read.</exception>
    public async Task FollowAsync(long from, MirrorTarget target, CancellationToken cancellationToken)
    {
        var options = ClientWatchOptions.For(_range) with { StartRevision = from };
        await foreach (var response in client.WatchAsync(options, cancellationToken))
        {
            // A response never contains a revision partially.
            foreach (var revision in response.Events.GroupBy(change => change.Kv.ModRevision))
            {
                foreach (var change in revision.Where(change => IsMirrored(change.Kv)))
                {
                    var key = Rename(change.Kv.Key);
                    await (change.Type == Event.Types.EventType.Delete
                        ? target.DeleteAsync(key, cancellationToken)
                        : target.PutAsync(key, change.Kv.Value, cancellationToken));
                }

                await target.FlushAsync(cancellationToken);
                Revision = revision.Key;
            }
        }
    }

    /// <summary>
    /// Excludes the records of sessions: they are only valid for their own session, and the mirror writes its own.
    /// </summary>
    private bool IsMirrored(KeyValue kv) => !kv.Key.Span.StartsWith(Notes.Span);

    private ByteString Rename(ByteString key) =>
        ByteString.CopyFrom([.. _newPrefix.Span, .. key.Span[_prefix.Length..]]);
}
