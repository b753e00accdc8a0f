using System.Buffers;
using System.IO.Pipelines;
using System.Text.Json;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Grpc.Core;
using Vigil.Replica;

namespace Vigil.Server.Hosting.Gateway;

/// <summary>Reads the consecutive JSON messages of a request. Not thread-safe.</summary>
/// <param name="body">The request's body.</param>
/// <param name="kind">The type of the messages.</param>
/// <param name="maxBytes">The maximum size of a message in its binary format.</param>
internal sealed class JsonRequests(PipeReader body, MessageDescriptor kind, long maxBytes)
{
    /// <summary>
    /// The maximum nesting depth, which bounds the stack of recursive parsers. Go's library allows 10,000.
    /// </summary>
    public const int MaxDepth = 64;

    /// <summary>The parser's error for a wrong literal quotes the rest of the request, which can be large.</summary>
    private const int MaxErrorLength = 500;

    private static readonly JsonReaderOptions Several = new() { AllowMultipleValues = true, MaxDepth = MaxDepth };

    /// <summary>The longest text of a message: Base64 takes less than twice the space of the binary format.</summary>
    public static long MaxTextOf(long maxBytes) => 2 * maxBytes;

    /// <summary>Checks the length of a message's text.</summary>
    /// <exception cref="RpcException">The text is too long.</exception>
    public static void AdmitText(long length, long maxBytes)
    {
        if (length > MaxTextOf(maxBytes))
        {
            throw TooLarge(length, maxBytes);
        }
    }

    /// <summary>Counts the elements of the first message in a text.</summary>
    public static RequestElements Count(ReadOnlySequence<byte> text) => RequestElements.OfJson(text, Several);

    /// <summary>Reads the next message; null if there is none.</summary>
    /// <param name="isAlone">Whether only one message is expected: then the whole body is read first.</param>
    /// <param name="cancellationToken">Cancels the read.</param>
    /// <exception cref="RpcException">The message is malformed or too large.</exception>
    public async Task<IMessage?> NextAsync(bool isAlone, CancellationToken cancellationToken)
    {
        var arrival = new JsonArrival();
        while (true)
        {
            var read = await body.ReadAsync(cancellationToken);
            var text = PassBlanks(read.Buffer);
            var (consumed, examined) = (text.End, text.End);
            try
            {
                if ((read.IsCompleted || (!isAlone && arrival.IsDue(text)))
                    && TryRead(text, read.IsCompleted, out var message, out var end))
                {
                    // The rest may already contain the next message, so it is not marked as examined.
                    (consumed, examined) = (end, end);
                    return message;
                }

                AdmitText(text.Length, maxBytes);
                consumed = text.Start;
            }
            finally
            {
                body.AdvanceTo(consumed, examined);
            }
        }
    }

    private static ReadOnlySequence<byte> PassBlanks(ReadOnlySequence<byte> text)
    {
        var start = new SequenceReader<byte>(text);
        start.AdvancePastAny(" \t\r\n"u8);
        return start.UnreadSequence;
    }

    /// <param name="text">The text, without leading white space.</param>
    /// <param name="isEnd">Whether the text is complete.</param>
    /// <param name="message">The message; null if there is none.</param>
    /// <param name="end">The position after the message.</param>
    /// <returns>False if more data is needed.</returns>
    private bool TryRead(ReadOnlySequence<byte> text, bool isEnd, out IMessage? message, out SequencePosition end)
    {
        message = null;
        end = text.End;
        if (text.IsEmpty)
        {
            return isEnd;
        }

        if (text.Length > 2 * RequestShape.FewElements)
        {
            Count(text).Admit(RequestShape.Of(kind.ClrType).MaxElements);
        }

        try
        {
            var reader = new Utf8JsonReader(text, isEnd, new JsonReaderState(Several));
            if (!JsonDocument.TryParseValue(ref reader, out var document))
            {
                return false;
            }

            using (document)
            {
                end = reader.Position;
                message = Parse(document.RootElement);
                return true;
            }
        }
        catch (JsonException e)
        {
            throw Invalid(e.Message.Length <= MaxErrorLength
                ? e.Message
                : $"The JSON is invalid. LineNumber: {e.LineNumber} | BytePositionInLine: {e.BytePositionInLine}.");
        }
    }

    private IMessage Parse(JsonElement value)
    {
        IMessage message;
        try
        {
            message = JsonValues.Read(value, kind);
        }
        catch (Exception e) when (e is FormatException or InvalidOperationException)
        {
            // An InvalidOperationException means that a string is not valid text.
            throw Invalid(e.Message);
        }

        var bytes = message.CalculateSize();
        return bytes <= maxBytes ? message : throw TooLarge(bytes, maxBytes);
    }

    private static RpcException Invalid(string why) => new(new Status(StatusCode.InvalidArgument, why));

    private static RpcException TooLarge(long bytes, long maxBytes) => new(new Status(
        StatusCode.ResourceExhausted, $"grpc: received message larger than max ({bytes} vs. {maxBytes})"));
}
