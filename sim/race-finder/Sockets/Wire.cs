using Vigil.Sim.Engine;

namespace Vigil.Sim.RaceFinder;

/// <summary>One direction of a TCP connection between two machines: segments arrive in order, and later.</summary>
/// <remarks>Divergence: acknowledgements and windows take no time, and pass a blocked link.</remarks>
internal sealed class Wire
{
    /// <summary>How long Linux sends a segment again, by default.</summary>
    private static readonly TimeSpan RetransmissionTimeout = TimeSpan.FromSeconds(924);

    /// <summary>The time between the two parts of data that is split.</summary>
    private static readonly TimeSpan SplitDelay = TimeSpan.FromMilliseconds(1);

    private readonly Queue<Segment> _segments = [];
    private readonly SimNetwork _network;
    private readonly Link _link;
    private readonly SimSocket _sender;
    private readonly ConnectionTrace? _trace;
    private readonly ITimer _timer;
    private bool _canRetransmit = true;

    /// <param name="network">The network of the world.</param>
    /// <param name="link">The link that the segments cross.</param>
    /// <param name="sender">The socket that sends them.</param>
    /// <param name="trace">The trace of the connection; null for none.</param>
    public Wire(SimNetwork network, Link link, SimSocket sender, ConnectionTrace? trace)
    {
        (_network, _link, _sender, _trace) = (network, link, sender, trace);
        _timer = network.Clock.CreateTimer(
            _ => ControlledThread.RunInside(Deliver), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        link.OnUnblocked += () => SetTimer(TimeSpan.Zero);
        link.OnReset += () => ControlledThread.RunInside(() => Break(Errno.ConnectionReset));
        link.OnStranded += () => ControlledThread.RunInside(Strand);
        Probes = new KeepAliveProbes(network.Clock, sender, link, network.LinkBetween(link.To, link.From));
    }

    /// <summary>The link that the segments cross.</summary>
    public Link Link => _link;

    /// <summary>Whether the connection is half-open, so that none of its segments arrive anymore.</summary>
    public bool IsStranded { get; private set; }

    private bool IsBlocked => _link.IsBlocked || IsStranded;

    /// <summary>The keep-alive probes of the sender.</summary>
    public KeepAliveProbes Probes { get; }

    /// <summary>Sends the first segment of a connection.</summary>
    /// <param name="arrive">Called when it arrives.</param>
    public void Connect(Action arrive) => Enqueue(arrive, _trace?.Connect(_link));

    /// <summary>Sends a segment without data.</summary>
    /// <param name="arrive">Called when it arrives.</param>
    /// <param name="verb">What the sender does, for the trace; null to leave the segment out.</param>
    public void Send(Action arrive, string? verb) => Enqueue(arrive, verb is null ? null : _trace?.Event(_link, verb));

    /// <summary>Sends data.</summary>
    /// <param name="bytes">The data.</param>
    /// <param name="splitAt">The number of bytes that arrive before the others; 0 if all arrive together.</param>
    /// <param name="arrive">Called with each part that arrives.</param>
    public void Send(byte[] bytes, int splitAt, Action<byte[]> arrive)
    {
        var record = _trace?.Data(_link, bytes);
        if (splitAt == 0)
        {
            Enqueue(() => arrive(bytes), record);
            return;
        }

        Enqueue(() => arrive(bytes[..splitAt]), record);
        var lastDue = _segments.Max(static segment => segment.Due);
        _segments.Enqueue(new Segment(lastDue + SplitDelay, () => arrive(bytes[splitAt..]), Record: null));
    }

    /// <summary>Loses what is in flight, and ends the connection for the sender.</summary>
    public void Break(Errno error)
    {
        LoseAll();
        _sender.Abort(error);
    }

    /// <summary>Called when the sender's kernel is gone. Only segments that are already on their way arrive.</summary>
    public void StopRetransmitting()
    {
        _canRetransmit = false;
        if (IsBlocked)
        {
            LoseAll();
        }

        _sender.Peer?.Wire?.Probes.Start();
    }

    private void Strand()
    {
        // A handshake is repeated until it succeeds.
        IsStranded |= _sender is { IsConnecting: false, Peer.IsConnecting: false };
        Probes.Start();
    }

    private void Enqueue(Action arrive, MessageRecord? record)
    {
        var isForwarded = _network.Forwarders.Contains(_link.From) || _network.Forwarders.Contains(_link.To);
        var latency = isForwarded ? TimeSpan.Zero : _link.DrawLatency();
        _segments.Enqueue(new Segment(_network.Clock.Elapsed + latency, arrive, record));
        if (_segments.Count == 1)
        {
            SetTimer(TimeSpan.Zero);
        }
    }

    private void LoseAll()
    {
        while (_segments.TryDequeue(out var segment))
        {
            _trace?.End(segment.Record, isLost: true);
        }
    }

    private void Deliver()
    {
        var patience = IsBlocked && _canRetransmit ? RetransmissionTimeout : TimeSpan.Zero;
        while (_segments.TryPeek(out var next) && next.Due + patience <= _network.Clock.Elapsed)
        {
            if (IsBlocked)
            {
                Break(Errno.TimedOut);
                return;
            }

            _segments.Dequeue();
            _trace?.End(next.Record, isLost: _sender.Peer is { IsGone: true });
            _sender.Peer?.Wire?.Probes.NoteArrival();
            next.Arrive();
        }

        SetTimer(patience);
    }

    private void SetTimer(TimeSpan afterDue)
    {
        if (_segments.TryPeek(out var next))
        {
            var left = TimeSpan.FromTicks(Math.Max(0, (next.Due + afterDue - _network.Clock.Elapsed).Ticks));
            _timer.Change(_network.Clock.NotBefore(left), Timeout.InfiniteTimeSpan);
        }
    }

    private readonly record struct Segment(TimeSpan Due, Action Arrive, MessageRecord? Record);
}
