using Grpc.Core;
using Grpc.Core.Interceptors;
using Vigil.Api;

namespace Vigil.Sim.Harness;

/// <summary>Notes <see cref="CrossedFeature.PipelinedRequests"/> on the watch streams of a connection.</summary>
/// <remarks>It awaits nothing, so it adds no step to the execution.</remarks>
internal sealed class PipelineObserver(HistoryRecorder history) : Interceptor
{
    public override AsyncDuplexStreamingCall<TRequest, TResponse> AsyncDuplexStreamingCall<TRequest, TResponse>(
        ClientInterceptorContext<TRequest, TResponse> context,
        AsyncDuplexStreamingCallContinuation<TRequest, TResponse> continuation)
    {
        var call = continuation(context);
        var both = new ObservedStream<TRequest, TResponse>(call, history);
        return new(both, both, call.ResponseHeadersAsync, call.GetStatus, call.GetTrailers, call.Dispose);
    }

    private sealed class ObservedStream<TRequest, TResponse>(
        AsyncDuplexStreamingCall<TRequest, TResponse> call, HistoryRecorder history)
        : IClientStreamWriter<TRequest>, IAsyncStreamReader<TResponse>
    {
        private int _pendingCreations;
        private WatchResponse? _lastCreation;

        public WriteOptions? WriteOptions
        {
            get => call.RequestStream.WriteOptions;
            set => call.RequestStream.WriteOptions = value;
        }

        public TResponse Current
        {
            get
            {
                var response = call.ResponseStream.Current;
                if (response is WatchResponse { Created: true } created && !ReferenceEquals(created, _lastCreation))
                {
                    _lastCreation = created;
                    _pendingCreations--;
                }

                return response;
            }
        }

        public Task<bool> MoveNext(CancellationToken cancellationToken) =>
            call.ResponseStream.MoveNext(cancellationToken);

        public Task CompleteAsync() => call.RequestStream.CompleteAsync();

        public Task WriteAsync(TRequest message) => WriteAsync(message, CancellationToken.None);

        public Task WriteAsync(TRequest message, CancellationToken cancellationToken)
        {
            if (_pendingCreations > 0)
            {
                history.Exercise(CrossedFeature.PipelinedRequests);
            }

            _pendingCreations += message is WatchRequest { CreateRequest: not null } ? 1 : 0;
            return call.RequestStream.WriteAsync(message, cancellationToken);
        }
    }
}
