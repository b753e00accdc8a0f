using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Vigil.Sim.Harness;

namespace Vigil.Sim.Etcd;

/// <summary>Serves an adapter as etcd's gRPC services, so that it gets the same clients as a server.</summary>
internal sealed class AdapterServices(IEtcdAdapter adapter)
{
    /// <summary>The features that an adapter has no method for.</summary>
    public const AdapterFeatures Impossible = AdapterFeatures.SharedStreams | AdapterFeatures.WatchIds
        | AdapterFeatures.ProgressRequests | AdapterFeatures.Leases | AdapterFeatures.Restarts;

    /// <summary>Binds the services.</summary>
    public void Bind(ServiceBinderBase binder)
    {
        KV.BindService(binder, new Keys(adapter));
        Watch.BindService(binder, new Watches(adapter));
    }

    private static T WithHeader<T>(T? response)
        where T : class, IMessage =>
        response?.Descriptor.FindFieldByName("header").Accessor.GetValue(response) is not null
            ? response
            : throw new InvalidOperationException(
                $"The adapter's {typeof(T).Name} has no header. Set Header.Revision.");

    /// <summary>Whether a failure says nothing about the outcome of its request.</summary>
    private static bool IsUnknown(RpcException failure) =>
        failure.StatusCode != StatusCode.Unimplemented && ModelMapping.OutcomeOf(failure).IsUnknown;

    private static RpcException AsUnavailable(RpcException failure) =>
        new(new Status(StatusCode.Unavailable, $"The adapter got {failure.StatusCode}: {failure.Status.Detail}"));

    private sealed class Keys(IEtcdAdapter adapter) : KV.KVBase
    {
        public override Task<PutResponse> Put(PutRequest request, ServerCallContext context) =>
            CallAsync(adapter.PutAsync, request);

        public override Task<RangeResponse> Range(RangeRequest request, ServerCallContext context) =>
            CallAsync(adapter.RangeAsync, request);

        public override Task<DeleteRangeResponse> DeleteRange(DeleteRangeRequest request, ServerCallContext context) =>
            CallAsync(adapter.DeleteAsync, request);

        public override Task<TxnResponse> Txn(TxnRequest request, ServerCallContext context) =>
            CallAsync(adapter.TxnAsync, request);

        public override Task<CompactionResponse> Compact(CompactionRequest request, ServerCallContext context) =>
            CallAsync(adapter.CompactAsync, request);

        private static async Task<TResponse> CallAsync<TRequest, TResponse>(
            Func<TRequest, Task<TResponse>> call, TRequest request)
            where TResponse : class, IMessage
        {
            try
            {
                return WithHeader(await call(request));
            }
            catch (RpcException failure) when (IsUnknown(failure))
            {
                throw AsUnavailable(failure);
            }
        }
    }

    /// <summary>Serves the first watch of each stream. When the stream ends, the check resumes the watch.</summary>
    private sealed class Watches(IEtcdAdapter adapter) : Watch.WatchBase
    {
        public override async Task Watch(
            IAsyncStreamReader<WatchRequest> requestStream,
            IServerStreamWriter<WatchResponse> responseStream,
            ServerCallContext context)
        {
            if (!await requestStream.MoveNext(context.CancellationToken))
            {
                return;
            }

            try
            {
                await ServeAsync(requestStream.Current.CreateRequest, responseStream, context.CancellationToken);
            }
            catch (WatchCompactedException compacted)
            {
                await responseStream.WriteAsync(
                    new() { Header = new(), Canceled = true, CompactRevision = compacted.CompactRevision },
                    context.CancellationToken);
            }
        }

        private async Task ServeAsync(
            WatchCreateRequest request, IServerStreamWriter<WatchResponse> responses, CancellationToken stop)
        {
            // An adapter has to report the creation only of a watch from now.
            var isCreated = request.StartRevision > 0;
            if (isCreated)
            {
                await responses.WriteAsync(new() { Header = new(), Created = true }, stop);
            }

            await foreach (var response in adapter.WatchAsync(request).WithCancellation(stop))
            {
                if (WithHeader(response) is { Canceled: true, CompactRevision: 0 })
                {
                    return;
                }

                if (!isCreated && !response.Created)
                {
                    throw new InvalidOperationException("The first response of a watch from now must set Created.");
                }

                if (!isCreated || response is not { Created: true, Events.Count: 0, CompactRevision: 0 })
                {
                    await responses.WriteAsync(new(response) { WatchId = 0, Created = !isCreated }, stop);
                }

                isCreated = true;
                if (response.CompactRevision > 0)
                {
                    return;
                }
            }
        }
    }
}
