using Grpc.Core;

namespace Vigil.Sim.Engine;

/// <summary>What all calls offer, whatever their message types.</summary>
internal interface IClientCall : IDisposable
{
    /// <summary>Waits for the response headers, which arrive with the first frame of the server.</summary>
    Task<Metadata> ReadHeadersAsync();

    /// <summary>Returns the status of a call that has ended.</summary>
    Status GetStatus();

    /// <summary>Returns the trailers of a call that the server has ended.</summary>
    Metadata GetTrailers();
}

/// <summary>A call as the client sees it. Its first status is final: every later read and write gets it.</summary>
internal sealed class ClientCall<TRequest, TResponse> : IClientCall
    where TRequest : class
    where TResponse : class
{
    /// <summary>Later deadlines count as none, like <see cref="DateTime.MaxValue"/>.</summary>
    private static readonly TimeSpan MaxDeadline = TimeSpan.FromDays(36_500);

    private readonly Method<TRequest, TResponse> _method;
    private readonly Exchange _exchange;
    private readonly int? _maxReceiveBytes;
    private readonly CancellationTokenRegistration _registration;
    private Status? _status;
    private TaskCompletionSource<Metadata>? _headers;
    private Metadata? _trailers;
    private ITimer? _deadline;
    private bool _isDisposed;

    public ClientCall(
        Method<TRequest, TResponse> method, Exchange exchange, int? maxReceiveBytes, CancellationToken token)
    {
        (_method, _exchange, _maxReceiveBytes) = (method, exchange, maxReceiveBytes);
        _registration = token.Register(Cancel);
    }

    public IAsyncStreamReader<TResponse> Reader => field ??= new ResponseReader(this);

    public IClientStreamWriter<TRequest> Writer => field ??= new RequestWriter(this);

    /// <summary>Sends the request of a call that has only one.</summary>
    public void SendOnly(TRequest request) => _exchange.SendOnly(Codec.Encode(_method.RequestMarshaller, request));

    /// <summary>Reads the response of a call that has only one.</summary>
    public Task<TResponse> ReadOneAsync() => new OneMessage<TResponse>(ReadLast, Fail).ReadAsync(_exchange.Responses);

    /// <remarks>Interceptors ask for each call's headers and ignore them, so a failure counts as observed.</remarks>
    public Task<Metadata> ReadHeadersAsync()
    {
        if (_headers is null)
        {
            var headers = _headers = new();
            _exchange.Requests.Begin();
            _exchange.Responses.WhenBegun(failure =>
            {
                _ = failure is { } status
                    ? headers.TrySetException(new RpcException(status))
                    : headers.TrySetResult(_exchange.ResponseHeaders ?? []);
                _ = headers.Task.Exception;
            });
        }

        return _headers.Task;
    }

    public Status GetStatus() =>
        _status ?? throw new InvalidOperationException("Unable to get the status because the call is not complete.");

    public Metadata GetTrailers() => _trailers
        ?? throw new InvalidOperationException("Can't get the trailers because the server has not ended the call.");

    public void Dispose()
    {
        _isDisposed = true;
        GiveUp(new Status(StatusCode.Cancelled, "gRPC call disposed."));
    }

    /// <summary>
    /// Cancels the call at a deadline. The time left follows from the client's current wall clock; later jumps don't
    /// matter.
    /// </summary>
    public void SetDeadline(DateTime deadline, TimeProvider clock)
    {
        var left = deadline.ToUniversalTime() - clock.GetUtcNow().UtcDateTime;
        if (left <= TimeSpan.Zero)
        {
            GiveUp(Exchange.OutOfTime);
        }
        else if (left < MaxDeadline && left > Exchange.MaxTimeout)
        {
            throw new ArgumentOutOfRangeException(
                nameof(deadline),
                "The deadline is more than 49 days of virtual time away. In the fast mode, compute it from the "
                + "simulated clock instead of DateTime.UtcNow: Clock.GetUtcNow().UtcDateTime.");
        }
        else if (left < MaxDeadline)
        {
            _exchange.Timeout = left;
            _deadline = clock.CreateTimer(_ => GiveUp(Exchange.OutOfTime), null, left, Timeout.InfiniteTimeSpan);
        }
    }

    private void ThrowIfDisposed()
    {
        if (_isDisposed)
        {
            throw new ObjectDisposedException("GrpcCall", $"The call of {_method.FullName} was disposed.");
        }
    }

    private void Cancel() => GiveUp(new Status(StatusCode.Cancelled, "Call canceled by the client."));

    private void GiveUp(Status status)
    {
        End(status);
        _exchange.CancelAtClient(status);
        _registration.Dispose();
    }

    private void End(Status status)
    {
        if (_status is null)
        {
            _status = status;
            _deadline?.Dispose();
            _exchange.Requests.EndWrites(status);
        }
    }

    /// <summary>Takes the status of the server.</summary>
    /// <exception cref="RpcException">The call has failed.</exception>
    private void Complete(Status status)
    {
        _trailers = _exchange.Trailers ?? [];
        _registration.Dispose();
        End(status);
        _exchange.CompleteAtClient();
        if (status.StatusCode != StatusCode.OK)
        {
            throw Fail(status);
        }
    }

    private RpcException Fail(Status status)
    {
        End(status);
        return new RpcException(status, _trailers ?? Metadata.Empty);
    }

    private TResponse ReadLast(Frame frame)
    {
        CheckSize(frame);
        Complete(frame.Status);
        return Codec.Decode(_method.ResponseMarshaller, frame.Payload);
    }

    private void CheckSize(Frame frame)
    {
        if (frame.Payload.Length > _maxReceiveBytes)
        {
            GiveUp(Codec.TooLarge);
            throw Fail(Codec.TooLarge);
        }
    }

    private sealed class ResponseReader(ClientCall<TRequest, TResponse> call)
        : MessageReader<TResponse>(call._exchange.Responses)
    {
        public override Task<bool> MoveNext(CancellationToken cancellationToken)
        {
            call.ThrowIfDisposed();
            if (call._status is null && cancellationToken.IsCancellationRequested)
            {
                call.Cancel();
            }

            if (call._status is { } status)
            {
                return status.StatusCode == StatusCode.OK ? False : Task.FromException<bool>(call.Fail(status));
            }

            call._exchange.Requests.Begin();
            return ReadAsync(cancellationToken);
        }

        protected override TResponse? Read(Frame frame)
        {
            if (frame.Kind != FrameKind.Message)
            {
                call.Complete(frame.Status);
                return null;
            }

            call.CheckSize(frame);
            return Codec.Decode(call._method.ResponseMarshaller, frame.Payload);
        }

        protected override Exception ReadFailure(Status status) => call.Fail(status);

        protected override void Cancel(CancellationToken cancellationToken) => call.Cancel();
    }

    private sealed class RequestWriter(ClientCall<TRequest, TResponse> call)
        : MessageWriter<TRequest>(call._exchange.Requests), IClientStreamWriter<TRequest>
    {
        private bool _isCompleted;

        public Task CompleteAsync()
        {
            call.ThrowIfDisposed();
            RequireNoWrite();
            if (!_isCompleted && call._status is null)
            {
                call._exchange.Requests.Put(Frame.HalfClose());
            }

            _isCompleted = true;
            return Task.CompletedTask;
        }

        protected override ValueTask<Frame> EncodeAsync(TRequest message)
        {
            call.ThrowIfDisposed();
            return _isCompleted
                ? throw new InvalidOperationException("Request stream has already been completed.")
                : new(Frame.Message(Codec.Encode(call._method.RequestMarshaller, message), isLast: false));
        }

        protected override void ThrowIfCanceled(CancellationToken cancellationToken)
        {
            if (cancellationToken.IsCancellationRequested && !call._isDisposed)
            {
                throw call.Fail(call.GetStatus());
            }
        }

        protected override void Cancel() => call.Cancel();
    }
}
