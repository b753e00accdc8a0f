using Google.Protobuf;
using Google.Protobuf.WellKnownTypes;
using Grpc.Core;
using Vigil.Api;
using Vigil.Sim.Harness;

namespace Vigil.Sim.ModelChecker;

/// <summary>An open call of the client.</summary>
/// <param name="Index">The number of the call. A later call can reuse it.</param>
/// <param name="Member">The member that serves the call.</param>
/// <param name="IsReading">Whether the client waits for a response.</param>
internal readonly record struct CallView(int Index, MemberRole Member, bool IsReading);

/// <summary>The transport of the client. Requests become outputs, and responses and breaks are inputs.</summary>
/// <param name="onSent">Receives a call, and its request.</param>
/// <param name="onClosed">Receives a call that has ended.</param>
internal sealed class ClientCalls(Action<CallView, IMessage> onSent, Action<CallView> onClosed)
{
    private readonly Call?[] _open = new Call?[ClientSpace.MaxCalls];

    /// <summary>Lists the open calls.</summary>
    public CallView[] List() => [.. _open.OfType<Call>().Select(static call => call.View)];

    /// <summary>Creates an endpoint for the client.</summary>
    public CallInvoker ConnectTo(MemberRole member) => new Invoker(this, member);

    /// <summary>Delivers a response to a call that is reading.</summary>
    public void Deliver(int call, IMessage response) => _open[call]?.Responses.Deliver(response);

    /// <summary>Breaks a call.</summary>
    public void Break(int call) => _open[call]?.Close();

    private static RpcException CreateReset() => new(new Status(StatusCode.Unavailable, "The connection was reset."));

    private Call Open(MemberRole member, IMethod method, CancellationToken cancellationToken)
    {
        // Unary calls count down, so that they don't change the numbers of streams and thereby multiply the states.
        var index = method.Type == MethodType.Unary ? Array.LastIndexOf(_open, null) : Array.IndexOf(_open, null);
        Violations.Require(index >= 0, Law.NoLeak, "The client has more open calls than a state can hold.");
        var call = _open[index] = new Call(this, index, member);
        call.CloseOn(cancellationToken);
        return call;
    }

    private void Send(CallView call, IMessage request) => onSent(call, request);

    private void Remove(CallView call)
    {
        _open[call.Index] = null;
        onClosed(call);
    }

    private sealed class Call(ClientCalls owner, int index, MemberRole member)
        : IAsyncStreamReader<WatchResponse>, IClientStreamWriter<IMessage>
    {
        private CancellationTokenRegistration _cancellation;

        public Inbox<IMessage> Responses { get; } = new();

        public CallView View => new(index, member, Responses.IsReading);

        public WriteOptions? WriteOptions { get; set; }

        /// <summary>A copy, because the client changes its responses.</summary>
        public WatchResponse Current => ((WatchResponse)Responses.Current).Clone();

        private bool IsOpen => owner._open[index] == this;

        public void CloseOn(CancellationToken cancellationToken) => _cancellation = cancellationToken.Register(Close);

        public Task<bool> MoveNext(CancellationToken cancellationToken) => Responses.MoveNext(cancellationToken);

        public Task CompleteAsync() => Task.CompletedTask;

        public Task WriteAsync(IMessage message) => WriteAsync(message, CancellationToken.None);

        public Task WriteAsync(IMessage message, CancellationToken cancellationToken)
        {
            if (!IsOpen)
            {
                return Task.FromException(CreateReset());
            }

            owner.Send(View, message);
            return Task.CompletedTask;
        }

        public async Task<TResponse> ExchangeAsync<TResponse>(IMessage request)
        {
            await WriteAsync(request);
            await Responses.MoveNext(CancellationToken.None);

            // A member rejects only revisions that it lacks, and sends the text of that error.
            return Responses.Current switch
            {
                StringValue refusal => throw new RpcException(new Status(StatusCode.OutOfRange, refusal.Value)),
                var response => ((IDeepCloneable<TResponse>)response).Clone(),
            };
        }

        public void Close()
        {
            if (IsOpen)
            {
                _cancellation.Unregister();
                _cancellation = default;
                owner.Remove(View);
                Responses.Fail(CreateReset());
            }
        }
    }

    private sealed class Invoker(ClientCalls owner, MemberRole member) : CallInvoker
    {
        private static readonly Task<Metadata> NoHeaders = Task.FromResult(Metadata.Empty);

        public override AsyncUnaryCall<TResponse> AsyncUnaryCall<TRequest, TResponse>(
            Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request)
        {
            var call = owner.Open(member, method, options.CancellationToken);
            return new(call.ExchangeAsync<TResponse>((IMessage)request), NoHeaders, Success, NoTrailers, call.Close);
        }

        public override AsyncDuplexStreamingCall<TRequest, TResponse> AsyncDuplexStreamingCall<TRequest, TResponse>(
            Method<TRequest, TResponse> method, string? host, CallOptions options)
        {
            var call = owner.Open(member, method, options.CancellationToken);
            var requests = (IClientStreamWriter<TRequest>)(object)call;
            var responses = (IAsyncStreamReader<TResponse>)(object)call;
            return new(requests, responses, NoHeaders, Success, NoTrailers, call.Close);
        }

        public override TResponse BlockingUnaryCall<TRequest, TResponse>(
            Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request) =>
            throw Unsupported(method);

        public override AsyncServerStreamingCall<TResponse> AsyncServerStreamingCall<TRequest, TResponse>(
            Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request) =>
            throw Unsupported(method);

        public override AsyncClientStreamingCall<TRequest, TResponse> AsyncClientStreamingCall<TRequest, TResponse>(
            Method<TRequest, TResponse> method, string? host, CallOptions options) =>
            throw Unsupported(method);

        private static Status Success() => Status.DefaultSuccess;

        private static Metadata NoTrailers() => Metadata.Empty;

        private static NotSupportedException Unsupported(IMethod method) =>
            new($"The client called {method.FullName}, but a state search has no streams but watches.");
    }
}
