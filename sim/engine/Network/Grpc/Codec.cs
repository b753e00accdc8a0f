using System.Buffers;
using Grpc.Core;
using Vigil.Seams;

namespace Vigil.Sim.Engine;

/// <summary>Converts messages to bytes and back, with the marshallers of the generated code.</summary>
internal static class Codec
{
    /// <summary>The default of grpc-dotnet's <c>MaxReceiveMessageSize</c>, for clients and for servers.</summary>
    public const int DefaultMaxReceiveBytes = 4 << 20;

    /// <summary>The status of a call with a message that its receiver doesn't accept.</summary>
    public static Status TooLarge =>
        new(StatusCode.ResourceExhausted, "Received message exceeds the maximum configured message size.");

    public static byte[] Encode<T>(Marshaller<T> marshaller, T message)
    {
        var context = new Encoding();
        marshaller.ContextualSerializer(message, context);
        while (context.Writer?.TryStep() == true)
        {
            // The whole message is sent at once.
        }

        return context.Payload;
    }

    /// <summary>Encodes a response, and sends its parts as fast as the client reads them.</summary>
    /// <returns>The frame that completes the message.</returns>
    /// <exception cref="OperationCanceledException">The call has ended, or was aborted by a failed step.</exception>
    public static async Task<Frame> EncodeInPartsAsync<T>(Marshaller<T> marshaller, T message, Exchange exchange)
    {
        var context = new Encoding();
        marshaller.ContextualSerializer(message, context);
        var sentBytes = 0;
        try
        {
            while (context.Writer is { } writer && writer.TryStep())
            {
                if (writer.Count - sentBytes >= exchange.PartBytes)
                {
                    var part = Frame.Part(writer.Count - sentBytes);
                    sentBytes = writer.Count;
                    await exchange.Responses.SendAsync(part, exchange.ServerToken);
                }
            }
        }
        catch (Exception e) when (e is RpcException || exchange.Responses.IsBroken)
        {
            exchange.AbortAtServer();
            throw new OperationCanceledException("The response is incomplete.", e);
        }

        return Frame.Message(context.Payload, isLast: false) with { PartBytes = sentBytes };
    }

    public static T Decode<T>(Marshaller<T> marshaller, byte[] payload) =>
        marshaller.ContextualDeserializer(new Decoding(payload));

    private sealed class Encoding : SerializationContext
    {
        private ExactWriter? _writer;

        public byte[] Payload { get; private set; } = [];

        public ExactWriter? Writer => _writer;

        public override void SetPayloadLength(int payloadLength) => _writer = new ExactWriter(payloadLength);

        public override IBufferWriter<byte> GetBufferWriter() =>
            _writer
                ?? throw new NotSupportedException("A message was written before its length was set.");

        public override void Complete(byte[] payload) => Payload = payload;

        public override void Complete() => Payload = _writer?.Written ?? [];
    }

    /// <summary>Writes into an array of the right length, so that nothing is copied.</summary>
    internal sealed class ExactWriter(int length) : IPacedWriter
    {
        private IEnumerator<WriteStep>? _steps;
        private int _count;

        public int Count => _count;

        public byte[] Written { get; } = new byte[length];

        /// <summary>The size of the buffers that are handed out, unless the caller requests more.</summary>
        public int SegmentBytes { get; init; } = int.MaxValue;

        public void WriteLater(IEnumerable<WriteStep> steps) => _steps = steps.GetEnumerator();

        /// <summary>Runs the next step from <see cref="WriteLater"/>; false if the message is complete.</summary>
        public bool TryStep() => _steps?.MoveNext() == true;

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
