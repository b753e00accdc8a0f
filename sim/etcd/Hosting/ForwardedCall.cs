using System.Buffers;
using System.Buffers.Binary;
using System.Globalization;
using Grpc.Core;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Etcd;

/// <summary>Copies the messages of one gRPC call between HTTP/2 and the simulated network.</summary>
internal sealed class ForwardedCall(HttpContext http, Connection connection) : IReceiver
{
    /// <summary>A message begins with a compression flag and its length.</summary>
    private const int PrefixBytes = 5;

    /// <summary>etcd's default limit for a request, with its allowance for gRPC.</summary>
    private const int MaxMessageBytes = 2 * 1024 * 1024;

    /// <summary>The metadata that etcd reads.</summary>
    private static readonly string[] MetadataKeys = ["hasleader", "token", "authorization"];

    private readonly Exchange _call = connection.Open(http.Request.Path.Value ?? "", MetadataOf(http.Request));
    private TaskCompletionSource<Frame> _next = new();

    /// <summary>Forwards the call until either side ends it.</summary>
    public async Task RunAsync()
    {
        _call.Timeout = TimeoutOf($"{http.Request.Headers["grpc-timeout"]}");
        using var aborted = http.RequestAborted.Register(() => _call.CancelAtClient(Status.DefaultCancelled));
        using var responded = new CancellationTokenSource();
        var requests = ForwardRequestsAsync(responded.Token);
        await ForwardResponsesAsync();
        responded.Cancel();
        await requests;
    }

    /// <inheritdoc/>
    public void Received(Frame frame) => _next.SetResult(frame);

    /// <inheritdoc/>
    public void Broken(Status status) => _next.SetResult(Frame.Trailers(status, []));

    /// <summary>Parses a number with the letter of its unit. Returns zero for any other text.</summary>
    private static TimeSpan TimeoutOf(string header) =>
        header is [.. var digits, var unit] && int.TryParse(digits, CultureInfo.InvariantCulture, out var count)
            ? count * unit switch
            {
                'H' => TimeSpan.FromHours(1),
                'M' => TimeSpan.FromMinutes(1),
                'S' => TimeSpan.FromSeconds(1),
                'm' => TimeSpan.FromMilliseconds(1),
                _ => TimeSpan.Zero,
            }
            : TimeSpan.Zero;

    private static Metadata MetadataOf(HttpRequest request) =>
    [
        .. MetadataKeys.Where(request.Headers.ContainsKey)
            .Select(key => new Metadata.Entry(key, $"{request.Headers[key]}")),
    ];

    private async Task ForwardRequestsAsync(CancellationToken responded)
    {
        var body = http.Request.BodyReader;
        try
        {
            while (true)
            {
                var read = await body.ReadAsync(responded);
                var rest = ForwardMessages(read.Buffer);
                body.AdvanceTo(rest.Start, rest.End);
                if (read.IsCompleted)
                {
                    _call.Requests.Put(Frame.HalfClose());
                    return;
                }
            }
        }
        catch (Exception failure) when (failure is RpcException or IOException or OperationCanceledException)
        {
            _call.CancelAtClient((failure as RpcException)?.Status ?? Status.DefaultCancelled);
        }
    }

    /// <summary>Forwards the complete messages in a buffer, and returns the remaining bytes.</summary>
    private ReadOnlySequence<byte> ForwardMessages(ReadOnlySequence<byte> buffer)
    {
        while (buffer.Length >= PrefixBytes)
        {
            var prefix = buffer.Slice(0, PrefixBytes).ToArray();
            var length = BinaryPrimitives.ReadUInt32BigEndian(prefix.AsSpan(1));
            if (prefix[0] != 0)
            {
                throw new RpcException(new Status(StatusCode.Unimplemented, "Compressed requests are not supported."));
            }

            if (length > MaxMessageBytes)
            {
                var detail = $"grpc: received message larger than max ({length} vs. {MaxMessageBytes})";
                throw new RpcException(new Status(StatusCode.ResourceExhausted, detail));
            }

            if (buffer.Length < PrefixBytes + length)
            {
                break;
            }

            _call.Requests.Put(Frame.Message(buffer.Slice(PrefixBytes, length).ToArray(), isLast: false));
            buffer = buffer.Slice(PrefixBytes + length);
        }

        return buffer;
    }

    private async Task ForwardResponsesAsync()
    {
        http.Response.ContentType = "application/grpc";
        Frame frame;
        while ((frame = await ReceiveAsync()).Kind == FrameKind.Message)
        {
            await WriteAsync(frame.Payload);
        }

        _call.CompleteAtClient();
        if (connection.IsBroken)
        {
            http.Features.GetRequiredFeature<IConnectionLifetimeFeature>().Abort();
            return;
        }

        if (frame.Payload.Length > 0)
        {
            await WriteAsync(frame.Payload);
        }

        http.Response.AppendTrailer("grpc-status", $"{(int)frame.Status.StatusCode}");
        http.Response.AppendTrailer("grpc-message", Uri.EscapeDataString(frame.Status.Detail));
    }

    private Task<Frame> ReceiveAsync()
    {
        _next = new TaskCompletionSource<Frame>();
        _call.Responses.Receive(this);
        return _next.Task;
    }

    private async Task WriteAsync(byte[] message)
    {
        byte[] framed = [.. new byte[PrefixBytes], .. message];
        BinaryPrimitives.WriteInt32BigEndian(framed.AsSpan(1), message.Length);
        await http.Response.BodyWriter.WriteAsync(framed);
    }
}
