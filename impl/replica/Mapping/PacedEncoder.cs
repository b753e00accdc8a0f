using System.Buffers;
using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Vigil.Seams;
using Vigil.Storage;

namespace Vigil.Replica;

/// <summary>Encodes responses that have <see cref="IUnreadPairs"/>, to the same bytes as the generated code.</summary>
internal static class PacedEncoder
{
    /// <summary>Serializes a response. A large response is encoded later, as fast as the client reads it.</summary>
    /// <returns>False if the response has no unread pairs, so that the generated code must serialize it.</returns>
    /// <exception cref="RpcException">The values of a small response can't be read.</exception>
    public static bool TrySerialize(IMessage message, SerializationContext context)
    {
        if (FindPairs(message) is not { } first)
        {
            return false;
        }

        var size = SizeOf(message);
        if (size <= first.Pairs.PieceBytes)
        {
            SerializeWhole(message, size, context);
            return true;
        }

        context.SetPayloadLength(size);
        var output = context.GetBufferWriter();
        var steps = WithStatus(Write(output, message));
        if (output is IPacedWriter paced)
        {
            paced.WriteLater(steps);
        }
        else
        {
            RunAll(steps);
        }

        context.Complete();
        return true;
    }

    /// <summary>The size of a message with its unread pairs.</summary>
    public static int SizeOf(IMessage message)
    {
        var (head, children) = Split(message);
        var size = (head?.CalculateSize() ?? 0) + (WirePairs.Of(message)?.Pairs.EncodedBytes ?? 0);
        return children.Aggregate(size, static (sum, child) => sum + FieldWriter.SizeOfMessage(SizeOf(child.Message)));
    }

    /// <summary>Writes a message with its unread pairs.</summary>
    public static IEnumerable<WriteStep> Write(IBufferWriter<byte> output, IMessage message)
    {
        var (head, children) = Split(message);

        // The pairs of a range lie between its other fields.
        var range = message is RangeResponse { UnreadKvs: not null } unread ? unread : null;
        (range is null ? head : new RangeResponse { Header = range.Header })?.WriteTo(output);
        if (WirePairs.Of(message) is var (pairs, pairsField))
        {
            foreach (var step in pairs.Write(output, pairsField))
            {
                yield return step;
            }
        }

        if (range is not null)
        {
            new RangeResponse(range) { Header = null }.WriteTo(output);
        }

        foreach (var (field, child) in children)
        {
            var writer = new FieldWriter(output);
            writer.BeginMessage(field, SizeOf(child));
            writer.Flush();
            foreach (var step in Write(output, child))
            {
                yield return step;
            }
        }

        yield return default;
    }

    /// <summary>Runs all steps of an encoder without pausing.</summary>
    public static void RunAll(IEnumerable<WriteStep> steps)
    {
        foreach (var _ in steps)
        {
            // Each step writes its part when it is enumerated.
        }
    }

    /// <summary>Turns a failure to read a value into the status that a service would have returned.</summary>
    public static IEnumerable<WriteStep> WithStatus(IEnumerable<WriteStep> steps)
    {
        using var enumerator = steps.GetEnumerator();
        while (TryStep())
        {
            yield return default;
        }

        bool TryStep()
        {
            try
            {
                return enumerator.MoveNext();
            }
            catch (StorageException)
            {
                throw EtcdErrors.Stopped.ToException();
            }
            catch (OutOfMemoryException)
            {
                // The response may belong to a write that was applied.
                throw new RpcException(new Status(StatusCode.Unknown, WireBinding.OutOfMemory.Detail));
            }
        }
    }

    /// <remarks>All values are read before anything is written, so that a failure can be sent as a status.</remarks>
    private static void SerializeWhole(IMessage message, int size, SerializationContext context)
    {
        using var whole = new RentedWriter(size + FieldWriter.MaxHeadBytes);
        RunAll(WithStatus(Write(whole, message)));
        context.SetPayloadLength(size);
        context.GetBufferWriter().Write(whole.Written);
        context.Complete();
    }

    private static WirePairs? FindPairs(IMessage message) => WirePairs.Of(message)?.Pairs
        ?? (message is TxnResponse or ResponseOp or RangeStreamResponse
            ? Split(message).Children.Select(static child => FindPairs(child.Message)).FirstOrDefault(IsFound)
            : null);

    private static bool IsFound(WirePairs? pairs) => pairs is not null;

    /// <summary>Splits a message into its own fields, and the following fields that may contain unread pairs.</summary>
    private static (IMessage? Head, IEnumerable<(int Field, IMessage Message)> Children) Split(IMessage message) =>
        message switch
        {
            TxnResponse txn => (
                new TxnResponse { Header = txn.Header, Succeeded = txn.Succeeded },
                txn.Responses.Select(static op => (TxnResponse.ResponsesFieldNumber, (IMessage)op))),
            ResponseOp op when (op.ResponseRange ?? op.ResponseDeleteRange ?? (IMessage?)op.ResponseTxn) is { } inner =>
                (null, [((int)op.ResponseCase, inner)]),
            RangeStreamResponse { RangeResponse: { } range } =>
                (null, [(RangeStreamResponse.RangeResponseFieldNumber, range)]),
            _ => (message, []),
        };

    private sealed class RentedWriter(int capacity) : IBufferWriter<byte>, IDisposable
    {
        private readonly byte[] _buffer = ArrayPool<byte>.Shared.Rent(capacity);
        private int _count;

        public ReadOnlySpan<byte> Written => _buffer.AsSpan(0, _count);

        public void Advance(int count) => _count += count;

        public Memory<byte> GetMemory(int sizeHint = 0) => _buffer.AsMemory(_count);

        public Span<byte> GetSpan(int sizeHint = 0) => _buffer.AsSpan(_count);

        public void Dispose() => ArrayPool<byte>.Shared.Return(_buffer);
    }
}
