using Google.Protobuf;
using Google.Protobuf.Reflection;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Vigil.Server.Hosting.Observing;
using Vigil.Server.Hosting.Transport;

namespace Vigil.Server.Hosting.Gateway;

/// <summary>Binds gRPC services as calls that take and return JSON.</summary>
/// <param name="watch">Observes the calls.</param>
/// <param name="metered">Reserves memory for them.</param>
/// <param name="audit">Records changes in the audit log; null for none.</param>
/// <param name="maxBytes">The maximum size of a request in its binary format.</param>
internal sealed class HttpCalls(CallWatch watch, MeteredCalls metered, AuditInterceptor? audit, long maxBytes)
    : ServiceBinderBase
{
    private readonly Dictionary<string, RequestDelegate> _all = new(StringComparer.Ordinal);

    /// <summary>The calls by their full names.</summary>
    public IReadOnlyDictionary<string, RequestDelegate> All => _all;

    /// <summary>The full names of the calls that take a stream of requests.</summary>
    public HashSet<string> Duplex { get; } = new(StringComparer.Ordinal);

    public override void AddMethod<TRequest, TResponse>(
        Method<TRequest, TResponse> method, UnaryServerMethod<TRequest, TResponse>? handler)
    {
        if (handler is not null)
        {
            var kind = DescriptorOf<TRequest>();
            _all[method.FullName] = http => AnswerAsync(http, method, async () =>
            {
                var request = await ReadAsync<TRequest>(http, kind);
                var call = new HttpCall(http, method.FullName);
                await new JsonResponse(http).SendOnlyAsync((IMessage)await (audit is null
                    ? handler(request, call)
                    : audit.UnaryServerHandler(request, call, handler)));
                return StatusCode.OK;
            });
        }
    }

    public override void AddMethod<TRequest, TResponse>(
        Method<TRequest, TResponse> method, ServerStreamingServerMethod<TRequest, TResponse>? handler)
    {
        if (handler is not null)
        {
            var kind = DescriptorOf<TRequest>();
            _all[method.FullName] = http => AnswerAsync(http, method, async () =>
            {
                var request = await ReadAsync<TRequest>(http, kind);
                var stream = new JsonStream<TRequest, TResponse>(http, RequestsOf(http, kind));
                return await stream.ServeAsync(() => handler(request, stream, new HttpCall(http, method.FullName)));
            });
        }
    }

    public override void AddMethod<TRequest, TResponse>(
        Method<TRequest, TResponse> method, DuplexStreamingServerMethod<TRequest, TResponse>? handler)
    {
        if (handler is not null)
        {
            var kind = DescriptorOf<TRequest>();
            Duplex.Add(method.FullName);
            _all[method.FullName] = http => AnswerAsync(http, method, async () =>
            {
                var stream = new JsonStream<TRequest, TResponse>(http, RequestsOf(http, kind));
                await stream.BeginAsync();
                return await stream.ServeAsync(() => handler(stream, stream, new HttpCall(http, method.FullName)));
            });
        }
    }

    /// <remarks>etcd has no client-streaming calls.</remarks>
    public override void AddMethod<TRequest, TResponse>(
        Method<TRequest, TResponse> method, ClientStreamingServerMethod<TRequest, TResponse>? handler)
    {
    }

    /// <param name="http">The request.</param>
    /// <param name="method">The called method.</param>
    /// <param name="serve">Answers the request and returns its status.</param>
    private async Task AnswerAsync(HttpContext http, IMethod method, Func<Task<StatusCode>> serve)
    {
        using var transport = metered.BeginJson(http);
        var call = watch.Begin(watch.Of(method), http);
        var status = StatusCode.Unknown;
        try
        {
            await metered.AdmitAsync(http, transport, method, isJson: true);
            status = await serve();
        }
        catch (RpcException refusal)
        {
            status = refusal.StatusCode;
            await HttpAnswers.WriteAsync(http, refusal.Status);
        }
        catch (OutOfMemoryException)
        {
            // The request could not be read, or the response could not be encoded.
            var failure = OutOfMemoryCalls.StatusOf(method.FullName);
            status = failure.StatusCode;
            await HttpAnswers.WriteAsync(http, failure);
        }
        catch (Exception e) when (e is OperationCanceledException { InnerException: RpcException }
            || (http.RequestAborted.IsCancellationRequested && e is OperationCanceledException or IOException))
        {
            // The client disconnected, or the call was aborted in the middle of a message.
            status = StatusCode.Cancelled;
        }
        finally
        {
            watch.End(call, status);
        }
    }

    private async Task<TRequest> ReadAsync<TRequest>(HttpContext http, MessageDescriptor kind)
        where TRequest : class =>
        (TRequest?)await RequestsOf(http, kind).NextAsync(isAlone: true, http.RequestAborted)
        ?? Activator.CreateInstance<TRequest>();

    private static MessageDescriptor DescriptorOf<TRequest>()
        where TRequest : class => ((IMessage)Activator.CreateInstance<TRequest>()).Descriptor;

    private JsonRequests RequestsOf(HttpContext http, MessageDescriptor kind) =>
        new(http.Request.BodyReader, kind, maxBytes);
}
