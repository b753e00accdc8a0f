using Google.Protobuf;
using Vigil.Api;
using Vigil.Client;
using Vigil.Client.Concurrency;
using Vigil.Seams;

namespace Vigil.Cli.Mirror;

/// <summary>Copies all keys with a prefix to another cluster, and then all changes in order.</summary>
/// <param name="source">The cluster to read from.</param>
/// <param name="prefix">The prefix of the keys, as <see cref="ByteText"/>; empty for all keys.</param>
/// <param name="newPrefix">The prefix that replaces it at the destination.</param>
internal sealed class MirrorSource(MirrorSide source, string prefix, string newPrefix)
{
    private const int KeysAtOnce = 1000;

    private static readonly ByteString Notes = ByteString.CopyFromUtf8(new SessionOptions().JournalPrefix);

    private readonly KeySelector _range = KeySelector.Prefix(ByteText.ToBytes(prefix).Span);
    private readonly ByteString _prefix = ByteText.ToBytes(prefix);
    private readonly ByteString _newPrefix = ByteText.ToBytes(newPrefix);

    /// <summary>The last revision that was copied completely; 0 before the first.</summary>
    public long Revision { get; private set; }

    /// <summary>Whether the copied keys would be in the copied range if the destination were the source.</summary>
    public bool OverlapsCopy => _newPrefix.Span.StartsWith(_prefix.Span);

    /// <summary>Whether the destination is the source itself.</summary>
    /// <remarks>
    /// The clusters' ids are not sufficient: two etcd clusters that were started with the defaults have the same one.
    /// </remarks>
    public async Task<bool> IsDestinationAsync(MirrorTarget target, CancellationToken cancellationToken)
    {
        // The first read reports a source that rejects the user, even while the destination is down.
        var read = new RangeRequest { Key = _range.Key, RangeEnd = _range.RangeEnd, KeysOnly = true, Limit = 1 };
        await source.CallAsync(client => client.GetAsync(read, cancellationToken), cancellationToken);
        var mark = await target.MarkAsync(cancellationToken);

        // After a linearizable read, the member knows the mark if it belongs to the marked cluster.
        await source.CallAsync(client => client.GetAsync(read, cancellationToken), cancellationToken);
        var found = await source.GetLeaseAsync(mark.ID, cancellationToken);
        return found.Header.ClusterId == mark.Header.ClusterId && found.TTL >= 0;
    }

    /// <summary>Copies all existing keys at a single revision.</summary>
    /// <exception cref="Grpc.Core.RpcException">
    /// One of the clusters refused a request, for example because the revision was compacted meanwhile.
    /// </exception>
    public async Task CopyAsync(MirrorTarget target, CancellationToken cancellationToken) => Revision = await ScanAsync(
        target, isAtOneRevision: true, kv => PutAsync(kv, target, cancellationToken), cancellationToken);

    /// <summary>Copies all changes from a revision on, and keeps the leases alive, until it is cancelled.</summary>
    /// <param name="from">The first revision, inclusive.</param>
    /// <param name="target">The destination.</param>
    /// <param name="cancellationToken">Stops the mirror.</param>
    /// <exception cref="WatchCompactedException">Some of the changes were compacted before they were read.</exception>
    public async Task FollowAsync(long from, MirrorTarget target, CancellationToken cancellationToken)
    {
        if (Revision == 0)
        {
            // An earlier mirror has copied the older keys, and has not renewed their leases since it stopped.
            await ScanAsync(target, isAtOneRevision: false, AdoptLeaseAsync, cancellationToken);
        }

        using var isOver = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var options = ClientWatchOptions.For(_range) with { StartRevision = from };
        await using var responses = source.Client.WatchAsync(options, isOver.Token).GetAsyncEnumerator(isOver.Token);
        var next = responses.MoveNextAsync().AsTask();
        try
        {
            while (true)
            {
                await KeepLeasesAsync(target, Math.Max(Revision, from - 1), cancellationToken);
                if (!await CompletesSoonAsync(next))
                {
                    continue;
                }

                if (!await next)
                {
                    return;
                }

                await ApplyAsync(responses.Current, target, cancellationToken);
                next = responses.MoveNextAsync().AsTask();
            }
        }
        finally
        {
            // The enumerator can't be disposed while it reads.
            await isOver.CancelAsync();
            await ((Task)next).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        Task AdoptLeaseAsync(KeyValue kv) => kv.Lease != 0 && kv.ModRevision < from
            ? target.Leases.TryCopyAsync(kv.Lease, hasOlderKeys: true, cancellationToken)
            : Task.CompletedTask;
    }

    private static async Task<bool> CompletesSoonAsync(Task work)
    {
        using var timeout = LongTimers.CancelAfter(MirrorLeases.Interval, TimeProvider.System);
        await work.WaitAsync(timeout.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return work.IsCompleted;
    }

    private async Task ApplyAsync(WatchResponse response, MirrorTarget target, CancellationToken cancellationToken)
    {
        // A response never contains a revision partially.
        foreach (var revision in response.Events.GroupBy(change => change.Kv.ModRevision))
        {
            foreach (var change in revision.Where(change => IsMirrored(change.Kv)))
            {
                await (change.Type == Event.Types.EventType.Delete
                    ? target.DeleteAsync(Rename(change.Kv.Key), cancellationToken)
                    : PutAsync(change.Kv, target, cancellationToken));
            }

            await target.FlushAsync(cancellationToken);
            Revision = revision.Key;
            await target.Leases.RenewAsync(cancellationToken);
        }
    }

    /// <summary>Renews the copies of the leases, and copies the keys again whose copy has expired too early.</summary>
    /// <remarks>A key that has changed after the mirrored revision is left to its event.</remarks>
    private async Task KeepLeasesAsync(MirrorTarget target, long mirrored, CancellationToken cancellationToken)
    {
        await target.Leases.RenewAsync(cancellationToken);
        if (target.Leases.TakeLost() is { Count: > 0 } lost)
        {
            await ScanAsync(target, isAtOneRevision: false, RestoreAsync, cancellationToken);

            Task RestoreAsync(KeyValue kv) => lost.Contains(kv.Lease) && kv.ModRevision <= mirrored
                ? PutAsync(kv, target, cancellationToken)
                : Task.CompletedTask;
        }
    }

    /// <summary>Visits the mirrored keys, and writes what the visits have added to the target.</summary>
    /// <returns>The revision that was read; 0 if each page was read at the current revision.</returns>
    private async Task<long> ScanAsync(
        MirrorTarget target, bool isAtOneRevision, Func<KeyValue, Task> visit, CancellationToken cancellationToken)
    {
        var request = new RangeRequest { Key = _range.Key, RangeEnd = _range.RangeEnd, Limit = KeysAtOnce };
        while (true)
        {
            var page = await source.CallAsync(client => client.GetAsync(request, cancellationToken), cancellationToken);
            request.Revision = isAtOneRevision && request.Revision == 0 ? page.Header.Revision : request.Revision;
            foreach (var kv in page.Kvs.Where(IsMirrored))
            {
                await visit(kv);
                await target.Leases.RenewAsync(cancellationToken);
            }

            if (!page.More)
            {
                await target.FlushAsync(cancellationToken);
                return request.Revision;
            }

            request.Key = ByteString.CopyFrom([.. page.Kvs[^1].Key.Span, 0]);
        }
    }

    private Task PutAsync(KeyValue kv, MirrorTarget target, CancellationToken cancellationToken) =>
        target.PutAsync(Rename(kv.Key), kv.Value, kv.Lease, cancellationToken);

    /// <summary>
    /// Excludes the records of sessions: they are only valid for their own session, and the mirror writes its own.
    /// </summary>
    private bool IsMirrored(KeyValue kv) => !kv.Key.Span.StartsWith(Notes.Span);

    private ByteString Rename(ByteString key) =>
        ByteString.CopyFrom([.. _newPrefix.Span, .. key.Span[_prefix.Length..]]);
}
