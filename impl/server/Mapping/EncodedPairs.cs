using System.Buffers;
using Vigil.Api;
using Vigil.Core;
using Vigil.Server.Memory;

namespace Vigil.Server.Mapping;

/// <summary>Encodes the pairs of a range response into pooled blocks. Not thread-safe.</summary>
internal sealed class EncodedPairs(BlockPool pool) : IPairSink, IEncodedFields
{
    private BlockBuffer _buffer = new(pool);
    private readonly BlockPool _pool = pool;

    /// <inheritdoc/>
    public int Length => checked((int)_buffer.Length);

    /// <inheritdoc/>
    public void Reset() => _buffer = _buffer.Length == 0 ? _buffer : new BlockBuffer(_pool);

    /// <inheritdoc/>
    public void Add(PairView pair)
    {
        var writer = new FieldWriter(_buffer);
        ResponseEncoder.WritePair(ref writer, RangeResponse.KvsFieldNumber, pair);
        writer.Flush();
    }

    /// <inheritdoc/>
    public void MoveTo(IBufferWriter<byte> output) => _buffer.MoveTo(output);
}
