using Grpc.Core;
using Vigil.Api;
using Vigil.Api.Peers;
using Vigil.Core;
using Vigil.Raft;
using Vigil.Server.Node.Machine;
using Vigil.Storage;

namespace Vigil.Server.Node.Peers;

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
    /// The snapshot was truncated, its sender has disconnected, or another one has started.
    /// </exception>
    public async Task<ISnapshotState?> TakeAsync(
        IAsyncStreamReader<SnapshotChunk> parts, SnapshotChunk head, CancellationToken ending)
    {
        var size = head.Size;
        if (size < 0 || size > MaxBytes)
        {
            throw new InvalidDataException($"No snapshot has {size} bytes; the most is {MaxBytes}.");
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
        while (await parts.ReadAsync(stream.Ending))
        {
            var part = parts.Current.Data;
            left -= part.Length;
            if (left < 0)
            {
                throw new InvalidDataException("The snapshot is longer than announced.");
            }

            reader.Add(part.Span);
            while (import.Full.TryDequeue(out var full))
            {
                if (IsObsolete(index))
                {
                    await DiscardAsync(parts, stream.Ending);
                    return null;
                }

                await FlushAsync(full);
            }
        }

        var state = left == 0
            ? (MemberSnapshot)reader.End()
            : throw new RpcException(new Status(StatusCode.Aborted, "vigil: the snapshot was cut short"));
        foreach (var segment in state.Store.Unflushed)
        {
            if (IsObsolete(index))
            {
                return null;
            }

            await FlushAsync(segment);
        }

        return state;
    }

    /// <summary>Reads the remaining chunks, so that the sender sees a complete transfer.</summary>
    private static async Task DiscardAsync(IAsyncStreamReader<SnapshotChunk> parts, CancellationToken ending)
    {
        while (await parts.ReadAsync(ending))
        {
        }
    }

    private bool IsObsolete(long index) => index >= RaftNode.FoundingIndex && index < readApplied();

    private async Task FlushAsync(ValueSegment segment)
    {
        try
        {
            await files.FlushAsync(segment);
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            // The member stops, and reports a failure of its disk itself.
            throw EtcdErrors.Stopped.ToException();
        }
    }
}
