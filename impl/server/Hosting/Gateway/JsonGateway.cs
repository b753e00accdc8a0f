using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Options;
using Vigil.Seams.Hosting;
using Vigil.Server.Hosting.Observing;
using Vigil.Server.Hosting.Pages;
using Vigil.Server.Hosting.Transport;
using Vigil.Server.Mapping;

namespace Vigil.Server.Hosting.Gateway;

/// <summary>etcd's JSON gateway, for clients without gRPC. Thread-safe.</summary>
/// <remarks>
/// The services are called in process through the same handlers as for gRPC; the JSON format follows from the
/// messages' descriptors. Microsoft's transcoding does not support etcd's format of errors, streams and field names.
/// </remarks>
internal sealed class JsonGateway
{
    private const string Folder = "/v3/";

    /// <summary>The path in etcd 3.3, which later versions still support.</summary>
    private const string OldFolder = "/v3beta/";

    private readonly OpenStreams _streams;
    private readonly WebAccess _access;
    private readonly bool _isOpen;
    private readonly TimeProvider _time;

    /// <summary>
    /// Loading the descriptors of all messages takes hundreds of milliseconds. The first requests await that work,
    /// because blocked pool threads would delay heartbeats.
    /// </summary>
    private readonly Lazy<Task<HttpCalls>> _calls;

    /// <param name="host">The member; its services exist when the first request arrives.</param>
    /// <param name="streams">Tracks streams, which have to end before the host does.</param>
    /// <param name="watch">Observes the calls.</param>
    /// <param name="metered">Reserves memory for them.</param>
    /// <param name="audit">Records changes in the audit log, if there is one.</param>
    /// <param name="memory">Refuses calls for which there is no memory.</param>
    /// <param name="options">The options, for allowed origins and the maximum size of requests.</param>
    /// <param name="time">The host's clock.</param>
    public JsonGateway(
        VigilMember host,
        OpenStreams streams,
        CallWatch watch,
        MeteredCalls metered,
        AuditInterceptor audit,
        OutOfMemoryCalls memory,
        IOptions<VigilServerOptions> options,
        TimeProvider time)
    {
        _time = time;
        (_streams, _access, _isOpen) = (streams, new WebAccess(options.Value), options.Value.Http.HasJsonGateway);
        _calls = new Lazy<Task<HttpCalls>>(() => BlockingCalls.RunAsync(() =>
        {
            var calls = new HttpCalls(
                watch,
                metered,
                options.Value.Observing.AuditLog is null ? null : audit,
                (long)options.Value.Limits.RequestBytesMax + ServerLimits.GrpcOverheadBytes);
            host.Assembly.Bind(new InterceptedBinder(calls, memory));
            return calls;
        }));
    }

    /// <summary>Serves a request.</summary>
    public Task ServeAsync(HttpContext http)
    {
        _access.Share(http);
        var path = http.Request.Path.Value ?? "";
        if (path.StartsWith(OldFolder, StringComparison.Ordinal))
        {
            path = Folder + path[OldFolder.Length..];
        }

        if (HttpMethods.IsOptions(http.Request.Method))
        {
            return Task.CompletedTask;
        }

        if (!_isOpen || !path.StartsWith(Folder, StringComparison.Ordinal))
        {
            return HttpAnswers.WriteAsync(http, StatusCodes.Status404NotFound, "404 page not found\n");
        }

        if (!Routes.All.TryGetValue(path, out var call))
        {
            return HttpAnswers.WriteAsync(http, new Status(StatusCode.NotFound, "Not Found"));
        }

        return !HttpMethods.IsPost(http.Request.Method) && !http.WebSockets.IsWebSocketRequest
            ? HttpAnswers.WriteAsync(http, new Status(StatusCode.Unimplemented, "Method Not Allowed"))
            : _streams.ServeAsync(http, call, one => CallAsync(one, call));
    }

    private async Task CallAsync(HttpContext http, string call)
    {
        var calls = await _calls.Value;
        await (http.WebSockets.IsWebSocketRequest
            ? WebSocketCall.ServeAsync(http, calls.Duplex.Contains(call), calls.All[call], _time)
            : calls.All[call](http));
    }
}
