using System.Buffers;
using System.IO.Pipelines;

namespace Vigil.Server.Hosting.Transport;

/// <summary>Holds an encoded response in pooled blocks, and sends it one block at a time. Not thread-safe.</summary>
/// <remarks>
/// Kestrel reports no progress within a write, so a slow client of a large write would look like a stalled client.
/// Kestrel would also keep the memory of that write in its pool.
/// </remarks>
internal sealed class ResponseBuffer : IBufferWriter<byte>, IDisposable
{
    /// <summary>The size of a block, which is below the size of a large object.</summary>
    public const int BlockBytes = 64 << 10;

    private readonly Queue<ArraySegment<byte>> _blocks = new();
    private byte[] _current = [];
    private int _written;

    /// <summary>The bytes that were written and not sent.</summary>
    public long Length { get; private set; }

    /// <inheritdoc/>
    public void Advance(int count)
    {
        _written += count;
        Length += count;
    }

    /// <inheritdoc/>
    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        if (_current.Length - _written < Math.Max(1, sizeHint))
        {
            CloseBlock();
            _current = ArrayPool<byte>.Shared.Rent(Math.Max(sizeHint, BlockBytes));
        }

        return _current.AsMemory(_written);
    }

    /// <inheritdoc/>
    public Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

    /// <summary>Empties the buffer into a response body, as fast as the client reads.</summary>
    /// <remarks>If a flush is canceled, the rest is written without waiting, so that the message stays whole.</remarks>
    public async ValueTask<FlushResult> SendAsync(
        PipeWriter body, HttpTransport transport, CancellationToken cancellationToken)
    {
        FlushResult result = default;
        while (!result.IsCompleted && TryMoveBlock(body))
        {
            if (!result.IsCanceled)
            {
                result = await transport.WaitForClientAsync(body.FlushAsync(cancellationToken));
            }
        }

        return result;
    }

    /// <summary>Empties the buffer into one array.</summary>
    public ReadOnlyMemory<byte> TakeAll()
    {
        var all = new ArrayBufferWriter<byte>(checked((int)Length + 1));
        while (Length > 0)
        {
            TryMoveBlock(all);
        }

        return all.WrittenMemory;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        while (Length > 0)
        {
            TryMoveBlock(target: null);
        }
    }

    private bool TryMoveBlock(IBufferWriter<byte>? target)
    {
        CloseBlock();
        if (!_blocks.TryDequeue(out var block) || block.Array is not { } array)
        {
            return false;
        }

        Length -= block.Count;
        target?.Write(block);
        ArrayPool<byte>.Shared.Return(array);
        return true;
    }

    private void CloseBlock()
    {
        if (_current.Length > 0)
        {
            _blocks.Enqueue(new ArraySegment<byte>(_current, 0, _written));
            (_current, _written) = ([], 0);
        }
    }
}
