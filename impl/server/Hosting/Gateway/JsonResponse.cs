using System.Buffers;
using System.IO.Pipelines;
using System.Net.WebSockets;
using System.Text;
using Google.Protobuf;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Vigil.Replica;
using Vigil.Server.Hosting.Transport;

namespace Vigil.Server.Hosting.Gateway;

/// <summary>Sends the messages of a JSON call, and encodes each as fast as the client reads it.</summary>
/// <remarks>
/// Clients take each HTTP/1.1 chunk of a stream for one message. Kestrel would make a chunk of each write, so this
/// class writes the chunk headers itself. Not thread-safe.
/// </remarks>
internal sealed class JsonResponse(HttpContext http)
{
    private readonly HttpTransport _transport = http.Features.GetRequiredFeature<HttpTransport>();
    private readonly WebSocket? _socket = http.Features.Get<WebSocket>();
    private bool _writesChunks;

    private bool NeedsChunks => _socket is null && HttpProtocol.IsHttp11(http.Request.Protocol);

    /// <summary>Sends the only message of a call.</summary>
    public async Task SendOnlyAsync(IMessage message)
    {
        var text = Encode(message, isLine: false);
        AddHeaders();
        http.Response.ContentLength = text.HasSteps ? null : text.Length;
        await SendAsync(text, http.RequestAborted);
    }

    /// <summary>Sends a message of a stream.</summary>
    public Task SendLineAsync(IMessage message, CancellationToken cancellationToken)
    {
        var text = Encode(message, isLine: true);
        var length = text.Length;
        if (text.HasSteps && NeedsChunks)
        {
            // Encoders of one message share a buffer for values, so the first encoder can't continue after the second.
            length = MeasureLine(message);
            text = Encode(message, isLine: true);
        }

        if (!http.Response.HasStarted)
        {
            AddHeaders();
        }

        return SendPartAsync(text, length, cancellationToken);
    }

    /// <summary>Ends a stream.</summary>
    /// <param name="error">The text of its error; empty for none.</param>
    public async Task EndAsync(ReadOnlyMemory<byte> error)
    {
        if (!error.IsEmpty)
        {
            var text = _transport.CreateBuffer();
            text.Write(error.Span);
            await SendPartAsync(text, error.Length, http.RequestAborted);
        }

        if (_writesChunks)
        {
            // Kestrel flushes the last chunk only if it writes the chunks itself.
            await SendPartAsync(_transport.CreateBuffer(), length: 0, http.RequestAborted);
        }
    }

    private static long MeasureLine(IMessage message)
    {
        var (scratch, length) = (new ArrayBufferWriter<byte>(), 0L);
        foreach (var _ in JsonFormat.WriteInSteps(scratch, message, isLine: true))
        {
            length += scratch.WrittenCount;
            scratch.ResetWrittenCount();
        }

        return length + scratch.WrittenCount;
    }

    private void AddHeaders()
    {
        http.Response.Headers["Grpc-Metadata-Content-Type"] = "application/grpc";
        http.Response.ContentType = "application/json";
    }

    /// <summary>Encodes the first block of a message.</summary>
    private BlockBuffer Encode(IMessage message, bool isLine)
    {
        var text = _transport.CreateBuffer();
        text.WriteLater(JsonFormat.WriteInSteps(text, message, isLine));
        text.Fill();
        return text;
    }

    private async Task SendPartAsync(BlockBuffer text, long length, CancellationToken cancellationToken)
    {
        if (!NeedsChunks)
        {
            await SendAsync(text, cancellationToken);
            return;
        }

        var body = http.Response.BodyWriter;
        if (!_writesChunks)
        {
            _writesChunks = true;
            http.Response.Headers.TransferEncoding = "chunked";
            await http.Response.StartAsync(cancellationToken);
        }

        Encoding.ASCII.GetBytes($"{length:x}\r\n", body);
        if (text.HasSteps)
        {
            await _transport.SendAsync(text, body, cancellationToken);
        }

        text.Write("\r\n"u8);
        await _transport.SendAsync(text, body, cancellationToken);
    }

    private async Task SendAsync(BlockBuffer text, CancellationToken cancellationToken)
    {
        if (_socket is null)
        {
            await http.Response.StartAsync(cancellationToken);
            await _transport.SendAsync(text, http.Response.BodyWriter, cancellationToken);
        }
        else if (text.HasSteps)
        {
            // Disposing the stream completes the message, so it is not disposed after a failure.
            var fragments = WebSocketStream.CreateWritableMessageStream(_socket, WebSocketMessageType.Text);
            var writer = PipeWriter.Create(fragments);
            await _transport.SendAsync(text, writer, cancellationToken);
            await writer.CompleteAsync();
        }
        else
        {
            var whole = new ArrayBufferWriter<byte>((int)text.Length);
            text.MoveTo(whole);
            await _transport.WaitForClientAsync(
                http.Response.BodyWriter.WriteAsync(whole.WrittenMemory, cancellationToken), whole.WrittenCount);
        }
    }
}
