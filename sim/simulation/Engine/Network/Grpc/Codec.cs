using System.Buffers;
using Grpc.Core;

namespace Vigil.Sim.Engine.Network.Grpc;

/// <summary>Converts messages to bytes and back, with the marshallers of the generated code.</summary>
internal static class Codec
{
    public static byte[] Encode<T>(Marshaller<T> marshaller, T message)
    {
        var context = new Encoding();
        marshaller.ContextualSerializer(message, context);
        return context.Payload;
    }

    public static T Decode<T>(Marshaller<T> marshaller, byte[] payload) =>
        marshaller.ContextualDeserializer(new Decoding(payload));

    private sealed class Encoding : SerializationContext
    {
        private ExactWriter? _writer;

        public byte[] Payload { get; private set; } = [];

        public override void SetPayloadLength(int payloadLength) => _writer = new ExactWriter(payloadLength);

        public override IBufferWriter<byte> GetBufferWriter() =>
            _writer
                ?? throw new NotSupportedException("A message was written before its length was set.");

        public override void Complete(byte[] payload) => Payload = payload;

        public override void Complete() => Payload = _writer?.Written ?? [];
    }

    /// <summary>Writes into an array of the right length, so that nothing is copied.</summary>
    internal sealed class ExactWriter(int length) : IBufferWriter<byte>
    {
        private int _count;

        public byte[] Written { get; } = new byte[length];

        /// <summary>The size of the buffers that are handed out, unless the caller requests more.</summary>
        public int SegmentBytes { get; init; } = int.MaxValue;

        public void Advance(int count) => _count += count;

        public Memory<byte> GetMemory(int sizeHint = 0) =>
            Written.AsMemory(_count, Math.Min(Written.Length - _count, Math.Max(sizeHint, SegmentBytes)));

        public Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;
    }

    private sealed class Decoding(byte[] payload) : DeserializationContext
    {
        public override int PayloadLength => payload.Length;

        public override byte[] PayloadAsNewBuffer() => payload.AsSpan().ToArray();

        public override ReadOnlySequence<byte> PayloadAsReadOnlySequence() => new(payload);
    }
}
