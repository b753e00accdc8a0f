using System.Buffers;

namespace Vigil.Replica;

/// <summary>Keeps the blocks of responses that were sent for later responses. Thread-safe.</summary>
/// <remarks>
/// The shared <see cref="ArrayPool{T}"/> keeps too few blocks for a large range. The others would survive while the
/// range is sent, and stay in the heap until a full collection.
/// </remarks>
/// <param name="maxBytes">The size of the unused blocks that are kept.</param>
internal sealed class BlockPool(long maxBytes)
{
    /// <summary>The size of a block, which is below the size of a large object.</summary>
    public const int BlockBytes = 64 << 10;

    /// <summary>Guarded by itself.</summary>
    private readonly Stack<byte[]> _unused = new();

    /// <summary>Returns a block with any content, or a larger array if that is needed.</summary>
    public byte[] Rent(int minBytes)
    {
        lock (_unused)
        {
            if (minBytes <= BlockBytes && _unused.TryPop(out var block))
            {
                return block;
            }
        }

        return GC.AllocateUninitializedArray<byte>(Math.Max(minBytes, BlockBytes));
    }

    /// <summary>Takes back an array that the caller no longer uses.</summary>
    public void Return(byte[] block)
    {
        lock (_unused)
        {
            if (block.Length == BlockBytes && (long)_unused.Count * BlockBytes < maxBytes)
            {
                _unused.Push(block);
            }
        }
    }
}
