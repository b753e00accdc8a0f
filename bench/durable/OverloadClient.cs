using System.Net;
using System.Text;
using System.Text.Json;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Vigil.Api;
using Vigil.Sim.Audit;

namespace Vigil.Bench.Durable;

/// <summary>A client of one member, over gRPC or JSON.</summary>
/// <param name="member">The member.</param>
/// <param name="isJson">Whether to use the JSON gateway.</param>
/// <param name="shared">Has one HTTP/2 connection to each member; null if the client has its own connection.</param>
internal sealed class OverloadClient(MemberProcess member, bool isJson, HttpMessageHandler? shared) : IDisposable
{
    private static readonly JsonFormatter Json = new(JsonFormatter.Settings.Default.WithPreserveProtoFieldNames(true));

    private readonly HttpClient _http = shared is null ? new() : new(shared, disposeHandler: false);
    private readonly GrpcChannel _channel = GrpcChannel.ForAddress(
        member.Url, new GrpcChannelOptions { MaxReceiveMessageSize = null, HttpHandler = shared });

    private IDisposable? _stalled;

    /// <summary>Encodes a request once for all clients.</summary>
    public static Request Encode(string method, string path, IMessage message) =>
        new(method, path, message.ToByteArray(), Encoding.UTF8.GetBytes(Json.Format(message)));

    /// <summary>Sends a request, and reads its response.</summary>
    /// <returns>The error; null if the request was served.</returns>
    public async Task<string?> CallAsync(Request request)
    {
        try
        {
            if (!isJson)
            {
                using var call = Start(request);
                await call.ResponseStream.MoveNext();
                return null;
            }

            using var response = await PostAsync(request);
            if (response.IsSuccessStatusCode)
            {
                await response.Content.CopyToAsync(Stream.Null);
                return null;
            }

            using var error = JsonDocument.Parse(await response.Content.ReadAsStringAsync());
            return error.RootElement.GetProperty("message").GetString();
        }
        catch (Exception e) when (e is RpcException or HttpRequestException or TaskCanceledException or JsonException)
        {
            return (e as RpcException)?.Status.Detail ?? e.GetBaseException().Message;
        }
    }

    /// <summary>Sends a request, and never reads its response.</summary>
    public void Stall(Request request)
    {
        if (isJson)
        {
            // The task ends when the client is disposed, at the latest.
            _ = PostAsync(request);
        }
        else
        {
            _stalled = Start(request);
        }
    }

    public void Dispose()
    {
        _stalled?.Dispose();
        _channel.Dispose();
        _http.Dispose();
    }

    /// <summary>Calls any method as a stream, because gRPC reads the response of a unary call by itself.</summary>
    private AsyncServerStreamingCall<byte[]> Start(Request request)
    {
        var discarding = Marshallers.Create<byte[]>(static (bytes, to) => to.Complete(bytes), static _ => []);
        var service = request.Method == "Watch" ? Watch.Descriptor.FullName : KV.Descriptor.FullName;
        var method = new Method<byte[], byte[]>(
            MethodType.ServerStreaming, service, request.Method, discarding, discarding);
        var options = new CallOptions(deadline: DateTime.UtcNow + _http.Timeout);
        return _channel.CreateCallInvoker().AsyncServerStreamingCall(method, host: null, options, request.Binary);
    }

    private async Task<HttpResponseMessage> PostAsync(Request request)
    {
        using var post = new HttpRequestMessage(HttpMethod.Post, $"{member.Url}/v3/{request.Path}");
        post.Content = new ByteArrayContent(request.Text);
        if (shared is not null)
        {
            (post.Version, post.VersionPolicy) = (HttpVersion.Version20, HttpVersionPolicy.RequestVersionExact);
        }

        var response = await _http.SendAsync(post, HttpCompletionOption.ResponseHeadersRead);
        _stalled = response;
        return response;
    }

    /// <summary>A request in both encodings.</summary>
    internal sealed record Request(string Method, string Path, byte[] Binary, byte[] Text);
}
