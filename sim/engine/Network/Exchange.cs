using Grpc.Core;
using Grpc.Core.Interceptors;

namespace Vigil.Sim.Engine;

/// <summary>A gRPC call: requests in one direction, responses in the other. Either end can end it.</summary>
internal sealed class Exchange
{
    private readonly Connection _connection;
    private readonly CancellationTokenSource _serverCanceled = new();
    private List<IDisposable>? _resources;
    private ITimer? _deadline;
    private bool _isAccepted;
    private bool _isClientDone;
    private bool _isServerDone;

    public Exchange(Connection connection, string method, Metadata headers)
    {
        _connection = connection;
        Method = method;
        Headers = headers;
        var call = connection.Network.Log?.NewCall() ?? 0;
        var (network, up, down) = (connection.Network, connection.Up, connection.Down);
        Requests = new Pipe(network, up, method, connection.Server, call, connection.CreateFlow(isOfRequests: true));
        Responses = new Pipe(
            network, down, method, connection.Client, call, connection.CreateFlow(isOfRequests: false));
        Requests.OnArrival = Arrived;
    }

    /// <summary>The longest time that a timer supports.</summary>
    public static TimeSpan MaxTimeout => TimeSpan.FromMilliseconds(uint.MaxValue - 1L);

    /// <summary>The status of a call whose deadline has passed.</summary>
    public static Status OutOfTime => new(StatusCode.DeadlineExceeded, "Deadline Exceeded");

    public string Method { get; }

    /// <summary>The metadata that the client sent.</summary>
    public Metadata Headers { get; }

    /// <summary>The time from the start of the call to its deadline; zero for no deadline.</summary>
    public TimeSpan Timeout { get; set; }

    /// <summary>The deadline by the server's clock, counted from the arrival of the call; null for none.</summary>
    public DateTimeOffset? Deadline { get; private set; }

    /// <summary>The metadata that the server sends with its first frame; null for none.</summary>
    public Metadata? ResponseHeaders { get; set; }

    /// <summary>The metadata that the server sends with the status; null for none.</summary>
    public Metadata? Trailers { get; set; }

    /// <summary>Whether the service has returned, or knows that the call was canceled.</summary>
    public bool IsOverAtServer => _isServerDone || _serverCanceled.IsCancellationRequested;

    /// <summary>Stands between the client and the server with its callbacks; null for no interceptor.</summary>
    public Interceptor? Interceptor { get; set; }

    public Pipe Requests { get; }

    public Pipe Responses { get; }

    /// <summary>The size of the request of a call that has only one request; otherwise null.</summary>
    public int? RequestBytes { get; private set; }

    /// <summary>See <see cref="Seams.ICallTransport.StalledFor"/>.</summary>
    public TimeSpan StalledFor => IsUploading ? Requests.Lag : Responses.Lag;

    /// <summary>The bytes of a paced response that are encoded at a time; null without flow control.</summary>
    public int? PartBytes => _connection.Flow?.SegmentBytes;

    private bool IsUploading => RequestBytes is not null && Requests.HasReceiver;

    public string ClientName => _connection.Client.Name;

    public string ServerName => _connection.Server.Name;

    /// <summary>
    /// Canceled when the server learns that the client canceled the call, at the deadline, or when the connection
    /// breaks.
    /// </summary>
    public CancellationToken ServerToken => _serverCanceled.Token;

    /// <summary>Sends the request of a call that has only one request.</summary>
    public void SendOnly(byte[] request)
    {
        RequestBytes = request.Length;
        if (Requests.HasFlowControl)
        {
            Requests.Begin();
        }

        Requests.Put(Frame.Message(request, isLast: true));
    }

    /// <summary>
    /// Cancels the call at the client. The client's end is over at once; the server learns of it when the network
    /// delivers the reset.
    /// </summary>
    public void CancelAtClient(Status status)
    {
        if (!_isClientDone)
        {
            Requests.Put(Frame.Reset());
            Responses.Abandon(status);
            CompleteAtClient();
        }
    }

    /// <summary>Called when the client has read the end of the call.</summary>
    public void CompleteAtClient()
    {
        _isClientDone = true;
        ForgetWhenDone();
    }

    /// <summary>Ends the call at the server. Its status may still be lost on the way.</summary>
    public void CompleteAtServer(Status status, byte[] payload, int partBytes = 0)
    {
        Responses.Put(Frame.Trailers(status, payload) with { PartBytes = partBytes });
        Requests.Break(new Status(StatusCode.Cancelled, "The server has ended the call."));
        Responses.EndWrites(status);
        _deadline?.Dispose();
        _isServerDone = true;
        DisposeIfSent();
        ForgetWhenDone();
    }

    /// <summary>
    /// Called when the service cancels a write: .NET then resets the stream, and the status of the call is lost.
    /// </summary>
    public void ResetAtServer()
    {
        if (!IsOverAtServer)
        {
            CancelAtServer(new Status(StatusCode.Cancelled, "The server reset the stream."));
        }
    }

    /// <summary>Resets the stream, as Kestrel does for an aborted request. An upload is rejected instead.</summary>
    public void AbortAtServer()
    {
        const string Detail = "The server aborted the call.";
        if (IsUploading)
        {
            Requests.Break(new Status(StatusCode.ResourceExhausted, Detail));
        }
        else
        {
            CancelAtServer(new Status(StatusCode.Internal, Detail, new IOException(Detail)));
        }
    }

    /// <summary>Disposes an object of the server once the call has ended and no response is in flight.</summary>
    public void DisposeWhenSent(IDisposable resource)
    {
        (_resources ??= []).Add(resource);
        Responses.OnDrained = DisposeIfSent;
    }

    /// <inheritdoc cref="Connection.Strand"/>
    public void Strand()
    {
        Requests.Strand();
        Responses.Strand();
    }

    /// <summary>Called when the connection breaks.</summary>
    public void Break(Status status)
    {
        Responses.Abandon(status);
        CancelAtServer(status);
    }

    private void Arrived(Frame frame)
    {
        if (frame.Kind == FrameKind.Reset)
        {
            var status = new Status(StatusCode.Cancelled, "The client gave the call up.");
            CancelAtServer(status);
            if (!_isAccepted)
            {
                _isServerDone = true;
                ForgetWhenDone();
            }
        }
        else if (!_isAccepted && _connection.Server.IsAlive)
        {
            _isAccepted = true;
            SetDeadline(_connection.Server.Clock);
            _connection.Network.Accept(_connection.Server, this);
        }
    }

    private void SetDeadline(TimeProvider clock)
    {
        if (Timeout > TimeSpan.Zero && Timeout <= MaxTimeout)
        {
            Deadline = clock.GetUtcNow() + Timeout;
            _deadline = clock.CreateTimer(
                _ => CancelAtServer(OutOfTime), null, Timeout, System.Threading.Timeout.InfiniteTimeSpan);
        }
    }

    private void CancelAtServer(Status status)
    {
        _deadline?.Dispose();
        Requests.Break(status);

        // Runs the callbacks that the service has registered, in this step. Writes fail from here on, not before.
        _connection.Network.Touch(_connection.Server.Resource);
        _connection.Server.Enter(() =>
        {
            Responses.Break(status);
            _serverCanceled.Cancel();
        });
    }

    private void DisposeIfSent()
    {
        if (_resources is { } resources && _isServerDone && Responses.IsDrained)
        {
            _resources = null;
            _connection.Network.Touch(_connection.Server.Resource);
            _connection.Server.Enter(() => resources.ForEach(static resource => resource.Dispose()));
        }
    }

    private void ForgetWhenDone()
    {
        if (_isClientDone && _isServerDone)
        {
            _connection.Forget(this);
        }
    }
}
