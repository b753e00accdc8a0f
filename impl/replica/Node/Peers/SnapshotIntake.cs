using Grpc.Core;
using Vigil.Api;
using Vigil.Api.Peers;
using Vigil.Core;
using Vigil.Raft;
using Vigil.Storage;

namespace Vigil.Replica;

/// <summary>
/// Receives snapshots into files of values, one at a time: a new one aborts the previous one. Thread-safe.
/// </summary>
/// <param name="files">The member's files of values.</param>
/// <param name="scale">The sizes of segments.</param>
/// <param name="readApplied">Returns the index of the last entry that the member has applied.</param>
/// <remarks>
/// A snapshot that is older than the member's state is obsolete, and is not written to the disk. It can contain values
/// that a defragmentation has already removed.
/// </remarks>
internal sealed class SnapshotIntake(ValueFiles files, StoreScale scale, Func<long> readApplied)
{
    /// <summary>The maximum size of a snapshot in bytes: a terabyte.</summary>
    private const long MaxBytes = 1L << 40;

    private PeerStream? _current;

    /// <summary>Receives the state in a snapshot. The caller holds a pin for its files.</summary>
    /// <param name="parts">The chunks after the first one, which announced the snapshot.</param>
    /// <param name="head">The first chunk, with the index and the size of the snapshot.</param>
    /// <param name="ending">Cancels the transfer.</param>
    /// <returns>The state, or null if the snapshot is obsolete.</returns>
    /// <exception cref="InvalidDataException">
    /// The snapshot is too large, longer than announced, or damaged.
    /// </exception>
    /// <exception cref="RpcException">
    /// The sender has disconnected, another snapshot has started, or a snapshot that isn't obsolete was truncated.
    /// </exception>
    public async Task<ISnapshotState?> TakeAsync(
        IAsyncStreamReader<SnapshotChunk> parts, SnapshotChunk head, CancellationToken ending)
    {
        var size = head.Size;
        if (size < 0 || size > MaxBytes)
        {
            throw new InvalidDataException($"The snapshot size of {size} bytes is invalid; the maximum is {MaxBytes}.");
        }

        using var stream = new PeerStream(ending);
        Interlocked.Exchange(ref _current, stream)?.Refuse("another snapshot has begun");
        try
        {
            return await TakeAsync(parts, head.Index, size, stream);
        }
        catch (OperationCanceledException)
        {
            stream.ThrowIfRefused();
            throw;
        }
        finally
        {
            Interlocked.CompareExchange(ref _current, null, stream);
        }
    }

    private async Task<ISnapshotState?> TakeAsync(
        IAsyncStreamReader<SnapshotChunk> parts, long index, long size, PeerStream stream)
    {
        // The announced size is not trusted: memory is only used for what was received.
        var import = new SnapshotImport(scale);
        var reader = new MemberSnapshotReader(size, import, isOwn: false);
        var left = size;
        var isObsolete = false;
        while (await parts.ReadAsync(stream.Ending))
        {
            var part = parts.Current.Data;
            left -= part.Length;
            if (left < 0)
            {
                throw new InvalidDataException("The snapshot is longer than announced.");
            }

            // The rest of an obsolete snapshot is discarded, so that the sender sees a complete transfer.
            if (!isObsolete)
            {
                reader.Add(part.Span);
                isObsolete = !await TryFlushAsync(index, import.Full);
            }
        }

        var state = isObsolete ? null : Complete(reader, left);
        return state is not null && await TryFlushAsync(index, new(state.Store.Unflushed)) ? state : null;
    }

    private static MemberSnapshot Complete(MemberSnapshotReader reader, long missingBytes) => missingBytes == 0
        ? (MemberSnapshot)reader.End()
        : throw new RpcException(new Status(StatusCode.Aborted, "vigil: the snapshot was truncated"));

    /// <summary>Writes segments of a snapshot to the disk. Returns false as soon as the snapshot is obsolete.</summary>
    private async Task<bool> TryFlushAsync(long index, Queue<ValueSegment> segments)
    {
        try
        {
            while (segments.TryDequeue(out var segment))
            {
                // A snapshot with an invalid index must not be acknowledged: PeerRules rejects it later.
                if (index >= RaftNode.FoundingIndex && index < readApplied())
                {
                    return false;
                }

                await files.FlushAsync(segment);
            }

            return true;
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            // The member stops, and reports a failure of its disk itself.
            throw EtcdErrors.Stopped.ToException();
        }
    }
}
