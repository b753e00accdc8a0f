using Grpc.Core;
using Vigil.Seams;
using Vigil.Sim.Engine.Network;

namespace Vigil.Sim.Engine;

/// <summary>One direction of a stream: frames arrive in order and with a delay, or not at all.</summary>
/// <remarks>
/// Like HTTP/2 it has a window: a sender that is too far ahead of the reader has to wait. Divergence: frames are
/// whole messages that are never truncated or corrupted, because TLS and TCP turn both into a broken connection.
/// </remarks>
internal sealed class Pipe
{
    private static readonly SendOrPostCallback ArriveStep =
        static pipe => ((Pipe)(pipe ?? throw new InvalidOperationException())).Arrive();

    private static readonly TimerCallback DepartTimer =
        static pipe => ((Pipe)(pipe ?? throw new InvalidOperationException())).Enable();

    private readonly SimNetwork _network;
    private readonly Link _link;
    private readonly string _name;
    private readonly SimProcess _receivedBy;
    private readonly int _call;
    private readonly Lane _lane;
    private readonly StreamFlow? _flow;
    private readonly Queue<Frame> _flying = new();
    private readonly Queue<Frame> _arrived = new();

    /// <summary>The log records of <see cref="_flying"/>; null without a log.</summary>
    private readonly Queue<MessageRecord>? _flyingRecords;
    private List<Frame>? _unflushed;
    private IReceiver? _receiver;
    private TaskCompletionSource? _writer;
    private ITimer? _timer;
    private bool _isArriving;
    private bool _hasArrived;
    private bool _isHeld;
    private bool _isStranded;
    private int _unreadBytes;
    private Status? _broken;

    /// <summary>Set when the receiver wants no more frames, which the sender does not know yet.</summary>
    private Status? _abandoned;

    /// <summary>Set when the sender knows that the call is over.</summary>
    private Status? _ended;
    private Action<Status?>? _onBegun;
    private Frame? _served;

    /// <summary>Creates an empty pipe.</summary>
    /// <param name="network">The network.</param>
    /// <param name="link">The link that its frames take.</param>
    /// <param name="name">The method of its call.</param>
    /// <param name="receivedBy">The receiving process.</param>
    /// <param name="call">The number of its call in the log; 0 without a log.</param>
    /// <param name="flow">Transfers the frames in segments; null to transfer whole frames.</param>
    public Pipe(SimNetwork network, Link link, string name, SimProcess receivedBy, int call, StreamFlow? flow)
    {
        _flow = flow;
        _flow?.OnCredit = OnCredit;
        _network = network;
        _link = link;
        _name = name;
        _receivedBy = receivedBy;
        _call = call;
        _flyingRecords = network.Log is null ? null : new Queue<MessageRecord>();
        _lane = link.NewLane(name);
    }

    /// <summary>Called in the step in which a frame arrives, for what can't wait until the frame is read.</summary>
    public Action<Frame>? OnArrival { get; set; }

    /// <summary>Called with each frame before it departs; null for no callback.</summary>
    public Action<Frame>? OnSent { get; set; }

    /// <summary>Called with each frame that arrives, before its receiver gets it; null for no callback.</summary>
    public Action<Frame>? OnDelivered { get; set; }

    /// <summary>Called with each frame that is put after the pipe has closed; null for no callback.</summary>
    public Action<Frame>? OnDropped { get; set; }

    public bool IsBroken => _broken is not null;

    /// <summary>Whether a frame was sent.</summary>
    public bool HasBegun { get; private set; }

    /// <summary>Whether no more frames can arrive.</summary>
    public bool IsClosed => _broken is not null || _abandoned is not null;

    /// <inheritdoc cref="LinkOptions.WindowBytes"/>
    public int WindowBytes => _link.Options.WindowBytes;

    /// <summary>Whether frames are transferred in segments.</summary>
    public bool HasFlowControl => _flow is not null;

    /// <summary>Whether the sender holds no frame any more.</summary>
    public bool IsDrained => _flow?.IsAccepted ?? _flying.Count == 0;

    /// <summary>Called when <see cref="IsDrained"/> may have become true.</summary>
    public Action? OnDrained { get; set; }

    /// <summary>See <see cref="TransferMeter.Lag"/>; zero without flow control.</summary>
    public TimeSpan Lag => _flow?.Lag ?? TimeSpan.Zero;

    /// <summary>Whether a receiver waits for the next frame.</summary>
    public bool HasReceiver => _receiver is not null;

    /// <summary>Whether it leads to the server of the call: only servers look at frames on arrival.</summary>
    private bool IsOfRequests => OnArrival is not null;

    /// <summary>The status with which writes fail; null while they are possible.</summary>
    private Status? WriteEnd => _ended ?? _broken;

    /// <summary>Waits while the receiver has too much to read, and sends a frame.</summary>
    /// <exception cref="RpcException">The connection broke.</exception>
    public Task SendAsync(Frame frame, CancellationToken cancellationToken) =>
        WaitAndPutAsync(frame, cancellationToken);

    /// <summary>Like <see cref="SendAsync"/>, for the buffered frames alone.</summary>
    public Task FlushAsync(CancellationToken cancellationToken) => WaitAndPutAsync(last: null, cancellationToken);

    /// <summary>Lets other steps run after a write, in the executions in which writes suspend.</summary>
    public Task SuspendAsync() => _network.SuspendAsync();

    private async Task WaitAndPutAsync(Frame? last, CancellationToken cancellationToken)
    {
        Touch();
        if (_flow is not null && WriteEnd is null)
        {
            // Like a socket, the flow takes the frames first, and then makes the writer wait.
            PutAll(last);
            last = null;
        }

        var hasWaited = false;
        while (WriteEnd is null && (_flow is null ? _unreadBytes >= WindowBytes : !_flow.IsAccepted))
        {
            hasWaited = true;
            _writer = new TaskCompletionSource();
            await WaitAsync(_writer, cancellationToken);
        }

        if (WriteEnd is { } status)
        {
            throw WriteFailure(status, hasWaited);
        }

        PutAll(last);
        await SuspendAsync();
    }

    private void PutAll(Frame? last)
    {
        PutUnflushed();
        if (last is { } frame)
        {
            Put(frame);
        }
    }

    /// <summary>Keeps a frame until the next frame is sent, which is the longest that a transport may.</summary>
    /// <exception cref="RpcException">The connection broke.</exception>
    public void Buffer(Frame frame)
    {
        Touch();
        if (WriteEnd is { } status)
        {
            throw WriteFailure(status, hasWaited: false);
        }

        (_unflushed ??= []).Add(frame);
    }

    /// <summary>Sends the headers of a call before its first frame, so that the server begins it.</summary>
    public void Begin()
    {
        if (!HasBegun)
        {
            Put(Frame.Headers());
        }
    }

    /// <summary>
    /// Sends a frame that must not wait, such as the end of a stream, which is not subject to the window.
    /// </summary>
    public void Put(Frame frame)
    {
        Touch();
        if (IsClosed)
        {
            OnDropped?.Invoke(frame);
            return;
        }

        if (frame.Kind is not (FrameKind.Headers or FrameKind.Reset))
        {
            PutUnflushed();
        }

        if (frame.Kind == FrameKind.Reset && _flow is not null)
        {
            // A reset doesn't wait behind segments that have no credit.
            DropFlying();
        }

        HasBegun = true;
        _unreadBytes += frame.WindowBytes;
        _flying.Enqueue(frame);
        _flow?.Write(frame.WindowBytes);
        if (frame.Kind != FrameKind.Part)
        {
            Record(frame);
        }

        Depart();
        UpdateFlow();
    }

    /// <summary>
    /// Passes the next frame to <paramref name="receiver"/>, now or when it arrives. Only one receiver can wait at a
    /// time.
    /// </summary>
    /// <remarks>
    /// A callback rather than a task, because most streams end with a failure, and each task in between would rethrow
    /// it: that took half the time of an execution.
    /// </remarks>
    public void Receive(IReceiver receiver)
    {
        Invariant.Holds(_receiver is null, "A stream allows only one reader at a time.");
        Touch();
        TellTap();
        _receiver = receiver;
        Serve();
        UpdateFlow();
    }

    /// <summary>Removes a receiver that still waits. The next frame waits for another one.</summary>
    public void TakeBack(IReceiver receiver)
    {
        Touch();
        if (_receiver == receiver)
        {
            _receiver = null;
        }
    }

    /// <summary>
    /// Breaks the pipe at both ends: frames in flight are lost, and waiting readers and writers fail.
    /// </summary>
    public void Break(Status status)
    {
        Touch();
        if (_broken is null)
        {
            _broken = status;
            Lose();
            Wake(ref _writer);
            Serve();
        }
    }

    /// <summary>
    /// Ends the pipe at its receiver. The sender goes on, and what it sends is lost, until it learns of it.
    /// </summary>
    public void Abandon(Status status)
    {
        Touch();
        if (!IsClosed)
        {
            _abandoned = status;
            Lose();
            Serve();
        }
    }

    /// <summary>Makes the pending write and all later writes fail. Frames in flight still arrive.</summary>
    public void EndWrites(Status status)
    {
        Touch();
        _ended ??= status;
        Wake(ref _writer);
    }

    /// <summary>Calls back once: with null when a frame has arrived, or with the status if none will.</summary>
    public void WhenBegun(Action<Status?> callback)
    {
        Touch();
        _onBegun = callback;
        TellBegun();
    }

    /// <summary>Continues after the link was unblocked.</summary>
    public void Resume() => Depart();

    /// <summary>Delays the frames of this stream alone, until <see cref="Release"/>.</summary>
    public void Hold()
    {
        Touch();
        _isHeld = true;
    }

    /// <summary>Ends <see cref="Hold"/>.</summary>
    public void Release()
    {
        Touch();
        _isHeld = _isStranded;
        Depart();
    }

    /// <summary>Holds the frames for good.</summary>
    public void Strand()
    {
        _isStranded = true;
        Hold();
    }

    /// <inheritdoc cref="SimNetwork.CancelsAbortedCalls"/>
    public bool CancelsWhenAborted => _network.CancelsAbortedCalls;

    /// <summary>The exception of .NET's gRPC libraries for a write on a stream that has ended.</summary>
    /// <remarks>
    /// A client gets the call's status, or the transport's own exception if there is none yet. A service is not told
    /// more than that the call is over.
    /// </remarks>
    private Exception WriteFailure(Status status, bool hasWaited) =>
        !IsOfRequests && (hasWaited || CancelsWhenAborted)
            ? new OperationCanceledException("The connection was aborted.")
        : !IsOfRequests ? new InvalidOperationException("Can't write the message because the request is complete.")
        : status.DebugException is HttpRequestException transport ? transport
        : new RpcException(status);

    private static async Task WaitAsync(TaskCompletionSource waiting, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        using (cancellationToken.CanBeCanceled
            ? cancellationToken.Register(() => waiting.TrySetCanceled(cancellationToken))
            : default)
        {
            await waiting.Task;
        }
    }

    private static void Wake(ref TaskCompletionSource? waiting)
    {
        var woken = waiting;
        waiting = null;
        woken?.TrySetResult();
    }

    private void Record(Frame frame)
    {
        _network.Note(frame);
        if (IsOfRequests)
        {
            _network.Tap?.Record(_link.To, _name, this, frame);
        }

        if (_network.Log is { } log)
        {
            _flyingRecords?.Enqueue(log.Sent(_link.From, _link.To, _name, _call, IsOfRequests, frame));
        }

        OnSent?.Invoke(frame);
    }

    private void Lose()
    {
        DropFlying();
        _timer?.Dispose();
        UpdateFlow();
        OnDrained?.Invoke();
    }

    private void DropFlying()
    {
        _flying.Clear();
        while (_flyingRecords?.TryDequeue(out var lost) == true)
        {
            End(lost, isLost: true);
        }

        _flow?.Discard();
    }

    private void PutUnflushed()
    {
        var frames = _unflushed;
        _unflushed = null;
        frames?.ForEach(Put);
    }

    /// <summary>Lets a waiting receiver read the segments of its frame, and records the client's progress.</summary>
    private void UpdateFlow()
    {
        if (HasReceiver)
        {
            _flow?.ReadSegments();
        }

        _flow?.Meter(HasReceiver);
    }

    private void OnCredit()
    {
        Wake(ref _writer);
        Depart();
        OnDrained?.Invoke();
    }

    private void TellBegun()
    {
        if (_onBegun is { } callback && (_hasArrived || IsClosed))
        {
            _onBegun = null;
            callback(_hasArrived ? null : _abandoned ?? _broken);
        }
    }

    private void Serve()
    {
        TellBegun();
        if (_receiver is not { } receiver || (_arrived.Count == 0 && !IsClosed))
        {
            return;
        }

        _receiver = null;
        if (_arrived.TryDequeue(out var frame))
        {
            _unreadBytes -= frame.WindowBytes;
            _flow?.ReadFrame(frame.WindowBytes + frame.PartBytes);
            Wake(ref _writer);
            _served = frame;
            if (frame.IsLast)
            {
                TellTap();
            }

            receiver.Received(frame);
        }
        else if ((_abandoned ?? _broken) is { } status)
        {
            receiver.Broken(status);
        }
    }

    /// <remarks>
    /// A request counts as read only when its reader asks for the next one, because the call may end before that.
    /// </remarks>
    private void TellTap()
    {
        if (IsOfRequests && _served is { } frame)
        {
            _network.Tap?.Read(this, frame);
            _served = null;
        }
    }

    private void Touch() => _network.Touch(_lane.Resource);

    private void Depart()
    {
        _network.NoteRead(_link.Resource);
        if (_isArriving || _flying.Count == 0 || _link.IsBlocked || _isHeld)
        {
            return;
        }

        var frameBytes = _flying.Peek().WindowBytes;
        if ((_flow is null ? frameBytes : _flow.TrySend(frameBytes)) is not { } bytes)
        {
            return;
        }

        _isArriving = true;
        var latency = _link.DrawLatency()
            + (_flow is null ? _link.TransferTimeOf(bytes) : _link.Occupy(bytes, _receivedBy.Scheduler.Now));
        if (latency == TimeSpan.Zero)
        {
            Enable();
        }
        else
        {
            _timer = _network.Clock.CreateTimer(DepartTimer, this, latency, Timeout.InfiniteTimeSpan);
        }
    }

    private void End(MessageRecord message, bool isLost)
    {
        if (_network.Log is { } log)
        {
            message.End(log.Here(), isLost);
        }
    }

    private void Enable() => _lane.Post(ArriveStep, this);

    private void Arrive()
    {
        _isArriving = false;
        if (IsClosed || _link.IsBlocked || _isHeld)
        {
            return;
        }

        var isComplete = _flow?.Receive(_flying.Peek().WindowBytes) ?? true;
        if (isComplete && _flying.Dequeue() is { Kind: not FrameKind.Part } frame)
        {
            Deliver(frame);
        }
        else
        {
            Depart();
        }

        UpdateFlow();
    }

    private void Deliver(Frame frame)
    {
        if (_flyingRecords?.TryDequeue(out var arrived) == true)
        {
            End(arrived, isLost: !_receivedBy.IsAlive);
        }

        if (frame.Kind != FrameKind.Headers)
        {
            _arrived.Enqueue(frame);
        }

        _hasArrived = true;
        _lane.HasEnded |= frame.IsLast;
        OnDelivered?.Invoke(frame);
        Depart();
        Serve();
        OnArrival?.Invoke(frame);
        OnDrained?.Invoke();
    }
}
