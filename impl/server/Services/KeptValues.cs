using Grpc.Core;
using Vigil.Api;
using Vigil.Core;
using Vigil.Server.Mapping;

namespace Vigil.Server;

/// <summary>
/// Admits writes with <c>ignore_value</c>. Their entries are small, but every member writes the values again when it
/// applies them, and can't refuse that. Thread-safe.
/// </summary>
internal sealed class KeptValues(LocalMember member)
{
    /// <summary>Up to this size, a write costs no more than the limit on waiting proposals allows for.</summary>
    private const int SmallBytes = 16 << 10;

    /// <summary>The bytes that the writes under way keep.</summary>
    private long _bytes;

    /// <summary>Reserves memory for the values that a write keeps.</summary>
    /// <returns>What to pass to <see cref="Release"/> when the write has ended.</returns>
    /// <exception cref="RpcException">There is no room for them, at all or until other writes are flushed.</exception>
    public long Reserve(Op op)
    {
        var (bytes, heap) = (member.Store.CountKeptBytes(op), member.Store.Options.AnswerBytesMax);
        if (bytes <= SmallBytes)
        {
            return 0;
        }

        // Each value is read, and appended to a segment.
        var max = heap / 8;
        if (bytes > max)
        {
            throw new RpcException(WireBinding.OutOfMemoryFor(
                $"ignore_value would write {bytes} bytes again, and the limit is {max}; change fewer keys at a time"));
        }

        member.Admit(bytes);
        var unflushed = member.Cluster is MemoryCluster ? 0 : member.Store.Segments.CountBytes().InMemory;
        if (Interlocked.Add(ref _bytes, bytes) > max || unflushed > heap)
        {
            Release(bytes);
            throw EtcdErrors.RequestTooManyRequests.ToException();
        }

        return bytes;
    }

    public void Release(long bytes) => Interlocked.Add(ref _bytes, -bytes);
}
