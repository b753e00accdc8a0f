using System.Buffers;
using System.IO.Pipelines;
using Grpc.Core;
using Grpc.Net.Compression;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Vigil.Api;
using Vigil.Replica;
using Vigil.Server.Hosting.Gateway;

namespace Vigil.Server.Hosting.Transport;

/// <summary>Reserves memory for the body of a request before it is received, and again before it is parsed.</summary>
/// <remarks>Until then, flow control makes the client wait. The parser then reads a received copy.</remarks>
/// <param name="memory">The member's memory.</param>
/// <param name="maxBytes">The maximum size of a request in its binary format.</param>
internal sealed class RequestBodies(MemoryAccount memory, long maxBytes)
{
    /// <summary>A gRPC message begins with a compression flag and its length.</summary>
    public const int PrefixBytes = 5;

    /// <summary>The highest ratio of DEFLATE.</summary>
    private const int MaxCompression = 1032;

    private static readonly PipeOptions Unbounded = new(pauseWriterThreshold: 0, minimumSegmentSize: 32 << 10);

    /// <inheritdoc cref="ServerLimits.TxnOpsMax"/>
    public int TxnOpsMax { get; init; } = int.MaxValue;

    /// <summary>Checks the caller of a large request; null to leave that to the services.</summary>
    public EarlyLogin? Login { get; init; }

    /// <summary>The algorithms with which gRPC decompresses requests.</summary>
    public IEnumerable<ICompressionProvider> Compressions { get; init; } = [];

    /// <summary>Receives the only message of a gRPC call.</summary>
    /// <returns>Releases the memory; null for a small request, or for a request that gRPC rejects unread.</returns>
    /// <exception cref="RpcException">The request exceeds a limit, or its caller has no login.</exception>
    public async ValueTask<IDisposable?> ReceiveGrpcAsync(HttpContext http, HttpTransport transport, IMethod method)
    {
        memory.Heap?.KeepRoom();
        var body = http.Request.BodyReader;
        var buffer = (await body.ReadAtLeastAsync(PrefixBytes)).Buffer;
        var (isCompressed, length) = ReadPrefix(buffer);
        body.AdvanceTo(buffer.Start);
        var bytes = isCompressed ? Math.Min(maxBytes, MaxCompression * length) : length;
        if (bytes <= memory.Plan.SmallRequestBytes || length > maxBytes)
        {
            return null;
        }

        await (Login?.AdmitAsync(http, method, isJson: false) ?? default);
        var (reservation, received) = await ReceiveAsync(http, transport, bytes, PrefixBytes + length);
        var message = received.Slice(PrefixBytes, Math.Min(length, received.Length - PrefixBytes));
        var shape = RequestShape.Of(method);
        var elements = isCompressed
            ? CountCompressed(message, http.Request.Headers.GrpcEncoding, shape)
            : RequestElements.OfProtobuf(message, shape);
        await ReserveParsedAsync(http, transport, bytes, elements, shape);
        return reservation;
    }

    /// <summary>Like <see cref="ReceiveGrpcAsync"/>, for JSON.</summary>
    public async ValueTask<IDisposable?> ReceiveJsonAsync(HttpContext http, HttpTransport transport, IMethod method)
    {
        memory.Heap?.KeepRoom();
        var maxText = JsonRequests.MaxTextOf(maxBytes);
        var small = Math.Min(maxText, memory.Plan.SmallRequestBytes);
        var declared = http.WebSockets.IsWebSocketRequest ? null : http.Request.ContentLength;
        if (declared is null ? !await TryBufferAsync(http, transport, small) : declared <= small)
        {
            return null;
        }

        var length = declared ?? maxText;
        JsonRequests.AdmitText(length, maxBytes);
        await (Login?.AdmitAsync(http, method, isJson: true) ?? default);
        var bytes = Math.Min(length, maxBytes);
        var (reservation, text) = await ReceiveAsync(http, transport, bytes, length);
        JsonRequests.AdmitText(text.Length, maxBytes);
        await ReserveParsedAsync(http, transport, bytes, JsonRequests.Count(text), RequestShape.Of(method));
        return reservation;
    }

    /// <summary>Makes a stream reserve memory for each large message.</summary>
    public void MeterStream(HttpContext http, HttpTransport transport)
    {
        var body = new MeteredBody(http.Request.BodyReader, transport, memory, maxBytes);
        transport.DisposeWhenSent(body);
        http.Features.Set<IRequestBodyPipeFeature>(body);
    }

    private static (bool IsCompressed, long Length) ReadPrefix(ReadOnlySequence<byte> buffer)
    {
        var reader = new SequenceReader<byte>(buffer);
        return reader.TryRead(out var flag) && reader.TryReadBigEndian(out int length)
            ? (flag != 0, unchecked((uint)length))
            : default;
    }

    /// <summary>Waits until the reader has a number of bytes.</summary>
    /// <returns>False if the body is shorter, or the read was canceled.</returns>
    private static async ValueTask<bool> TryBufferAsync(HttpContext http, HttpTransport transport, long bytes)
    {
        var body = http.Request.BodyReader;
        var (examined, receivedLast) = (0L, 0L);
        while (true)
        {
            var read = await transport.WaitForClientAsync(body.ReadAsync(http.RequestAborted), receivedLast);
            var length = read.Buffer.Length;
            if (length >= bytes || read.IsCompleted || read.IsCanceled)
            {
                // The last part stays unexamined, so that the parser's read doesn't wait for more.
                body.AdvanceTo(read.Buffer.Start, read.Buffer.GetPosition(examined));
                return length >= bytes;
            }

            body.AdvanceTo(read.Buffer.Start, read.Buffer.End);
            (examined, receivedLast) = (length, length - examined);
        }
    }

    /// <summary>Receives a body up to its end, or until it exceeds a length, and replaces it with a copy.</summary>
    /// <remarks>Kestrel's pool keeps the memory that it has once used, so a loan in that pool isn't repaid.</remarks>
    private static async ValueTask<ReadOnlySequence<byte>> CopyBodyAsync(
        HttpContext http, HttpTransport transport, long bytes)
    {
        var body = http.Request.BodyReader;
        var copy = new Pipe(Unbounded);
        var (received, receivedLast, hasEnded) = (0L, 0L, false);
        while (!hasEnded && received <= bytes)
        {
            var read = await transport.WaitForClientAsync(body.ReadAsync(http.RequestAborted), receivedLast);
            foreach (var segment in read.Buffer)
            {
                copy.Writer.Write(segment.Span);
            }

            receivedLast = read.Buffer.Length;
            received += receivedLast;
            hasEnded = read.IsCompleted || read.IsCanceled;
            body.AdvanceTo(read.Buffer.End);
        }

        await copy.Writer.CompleteAsync();
        http.Features.Set<IRequestBodyPipeFeature>(new ReceivedBody(copy.Reader));
        return Peek(copy.Reader);
    }

    /// <summary>Returns the content of a completed pipe. It is valid until the next read.</summary>
    private static ReadOnlySequence<byte> Peek(PipeReader pipe)
    {
        pipe.TryRead(out var read);
        pipe.AdvanceTo(read.Buffer.Start);
        return read.Buffer;
    }

    private async ValueTask<(IDisposable? Reservation, ReadOnlySequence<byte> Body)> ReceiveAsync(
        HttpContext http, HttpTransport transport, long requestBytes, long bodyBytes)
    {
        var reservation = await memory.ReserveRequestAsync(requestBytes, transport, http.RequestAborted);
        if (reservation is not null)
        {
            transport.DisposeWhenSent(reservation);
        }

        transport.BeginUpload(http.Request.BodyReader);
        var body = await CopyBodyAsync(http, transport, bodyBytes);

        // Unlike a reset, this status tells the client of a stalled upload that nothing was applied.
        return transport.TryEndUpload() ? (reservation, body) : throw EtcdErrors.RequestTooManyRequests.ToException();
    }

    private async ValueTask ReserveParsedAsync(
        HttpContext http, HttpTransport transport, long bytes, RequestElements elements, RequestShape shape)
    {
        // The service finds the errors of a short transaction, in etcd's order.
        var maxOps = shape.IsTxn && elements.Count > RequestShape.FewElements ? TxnOpsMax : int.MaxValue;
        elements.Admit(Math.Min(shape.MaxElements, memory.Plan.MaxRequestElements), maxOps);
        var parsedBytes = bytes + (elements.Count * RequestElements.ElementBytes);
        transport.DisposeWhenResponding(await memory.ReserveParsedAsync(parsedBytes, http.RequestAborted));
    }

    /// <summary>Counts a decompressed copy, up to the size at which gRPC rejects the message.</summary>
    private RequestElements CountCompressed(ReadOnlySequence<byte> message, string? encoding, RequestShape shape)
    {
        if (Compressions.LastOrDefault(known => known.EncodingName == encoding) is not { } compression)
        {
            return default;
        }

        var plain = new Pipe(Unbounded);
        using var source = compression.CreateDecompressionStream(PipeReader.Create(message).AsStream());
        try
        {
            for (var total = 0L; total <= maxBytes && source.Read(plain.Writer.GetSpan()) is > 0 and var read;)
            {
                plain.Writer.Advance(read);
                total += read;
            }
        }
        catch (InvalidDataException)
        {
            // gRPC fails at the same place, and reports the error.
        }

        plain.Writer.Complete();
        var elements = RequestElements.OfProtobuf(Peek(plain.Reader), shape);
        plain.Reader.Complete();
        return elements;
    }

    private sealed record ReceivedBody(PipeReader Reader) : IRequestBodyPipeFeature;
}
