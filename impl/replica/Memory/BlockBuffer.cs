using System.Buffers;
using Vigil.Seams;

namespace Vigil.Replica;

/// <summary>A queue of bytes in pooled blocks. Not thread-safe.</summary>
/// <remarks>If it is abandoned before it is empty, the garbage collector frees its blocks.</remarks>
internal sealed class BlockBuffer(BlockPool pool) : IPacedWriter
{
    private readonly Queue<(byte[] Block, int Count)> _full = new();
    private byte[] _current = [];
    private int _written;
    private IEnumerator<WriteStep>? _steps;

    /// <summary>The bytes that were written and not moved.</summary>
    public long Length { get; private set; }

    /// <summary>Whether steps from <see cref="WriteLater"/> have yet to run.</summary>
    public bool HasSteps => _steps is not null;

    /// <inheritdoc/>
    public void WriteLater(IEnumerable<WriteStep> steps) => _steps = steps.GetEnumerator();

    /// <summary>Runs steps until a block is full or the last step has run.</summary>
    public void Fill()
    {
        while (Length < BlockPool.BlockBytes && _steps is not null)
        {
            if (!_steps.MoveNext())
            {
                _steps.Dispose();
                _steps = null;
            }
        }
    }

    /// <inheritdoc/>
    public void Advance(int count)
    {
        _written += count;
        Length += count;
    }

    /// <inheritdoc/>
    public Memory<byte> GetMemory(int sizeHint = 0) => BlockWithRoom(sizeHint).AsMemory(_written);

    /// <inheritdoc/>
    public Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

    /// <summary>Moves the oldest block's bytes to another writer. The buffer must not be empty.</summary>
    /// <returns>The number of those bytes.</returns>
    public int MoveBlockTo(IBufferWriter<byte> target)
    {
        if (_full.Count == 0)
        {
            CloseBlock();
        }

        var (block, count) = _full.Dequeue();
        Length -= count;
        target.Write(block.AsSpan(0, count));
        pool.Return(block);
        return count;
    }

    /// <summary>Moves all bytes that were written so far to another writer.</summary>
    public void MoveTo(IBufferWriter<byte> target)
    {
        while (Length > 0)
        {
            MoveBlockTo(target);
        }
    }

    private byte[] BlockWithRoom(int bytes)
    {
        if (_current.Length - _written < Math.Max(1, bytes))
        {
            CloseBlock();
            _current = pool.Rent(bytes);
        }

        return _current;
    }

    private void CloseBlock()
    {
        if (_written > 0)
        {
            _full.Enqueue((_current, _written));
            (_current, _written) = ([], 0);
        }
    }
}
