using System.Buffers;
using System.IO.Pipelines;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Vigil.Api;
using Vigil.Server.Memory;

namespace Vigil.Server.Hosting.Transport;

/// <summary>Reserves memory for the body of a request before the body is received.</summary>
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

    /// <summary>Receives the only message of a gRPC call.</summary>
    /// <returns>Releases the memory; null for a small request, or for a request that gRPC rejects unread.</returns>
    /// <exception cref="RpcException">There are too many requests.</exception>
    public async ValueTask<IDisposable?> ReceiveGrpcAsync(HttpContext http, HttpTransport transport)
    {
        var body = http.Request.BodyReader;
        var buffer = (await body.ReadAtLeastAsync(PrefixBytes)).Buffer;
        var (isCompressed, length) = ReadPrefix(buffer);
        body.AdvanceTo(buffer.Start);
        var bytes = isCompressed ? Math.Min(maxBytes, MaxCompression * length) : length;
        return bytes <= memory.Plan.SmallRequestBytes || length > maxBytes
            ? null
            : await ReceiveAsync(http, transport, bytes, PrefixBytes + length);
    }

    /// <summary>Like <see cref="ReceiveGrpcAsync"/>, for JSON.</summary>
    public async ValueTask<IDisposable?> ReceiveJsonAsync(HttpContext http, HttpTransport transport)
    {
        var limit = (2 * maxBytes) + 1;
        var small = Math.Min(limit, memory.Plan.SmallRequestBytes);
        var declared = http.WebSockets.IsWebSocketRequest ? null : http.Request.ContentLength;
        var isSmall = declared is null ? !await TryBufferAsync(http, transport, small) : declared <= small;
        var length = Math.Min(limit, declared ?? limit);
        return isSmall ? null : await ReceiveAsync(http, transport, Math.Min(length, maxBytes), length);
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
    private static async ValueTask CopyBodyAsync(HttpContext http, HttpTransport transport, long bytes)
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
    }

    private async ValueTask<IDisposable?> ReceiveAsync(
        HttpContext http, HttpTransport transport, long requestBytes, long bodyBytes)
    {
        var reservation = await memory.ReserveRequestAsync(requestBytes, transport, http.RequestAborted);
        if (reservation is null)
        {
            return null;
        }

        transport.DisposeWhenSent(reservation);
        transport.BeginUpload(http.Request.BodyReader);
        await CopyBodyAsync(http, transport, bodyBytes);

        // Unlike a reset, this status tells the client of a stalled upload that nothing was applied.
        if (!transport.TryEndUpload())
        {
            throw EtcdErrors.RequestTooManyRequests.ToException();
        }

        transport.DisposeWhenResponding(await memory.ReserveParsedAsync(requestBytes, http.RequestAborted));
        return reservation;
    }

    private sealed record ReceivedBody(PipeReader Reader) : IRequestBodyPipeFeature;
}
