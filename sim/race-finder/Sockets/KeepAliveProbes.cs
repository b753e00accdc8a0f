using Vigil.Sim.Engine;

namespace Vigil.Sim.RaceFinder;

/// <summary>The keep-alive options of a socket. The defaults are those of Linux.</summary>
/// <param name="IsOn">Whether probes are sent.</param>
/// <param name="IdleSeconds">The silence after which the first probe is sent.</param>
/// <param name="IntervalSeconds">The time between two unanswered probes.</param>
/// <param name="MaxProbes">The number of unanswered probes after which the connection fails.</param>
internal sealed record KeepAliveOptions(
    bool IsOn = false, int IdleSeconds = 7200, int IntervalSeconds = 75, int MaxProbes = 9);

/// <summary>The TCP keep-alive probes of one socket.</summary>
/// <remarks>
/// An answered probe has no visible effect, so the timer only runs after a fault. A healthy idle connection takes no
/// steps, and doesn't hide a deadlock. Divergence: a probe and its answer take no time.
/// </remarks>
internal sealed class KeepAliveProbes
{
    private readonly SimClock _clock;
    private readonly SimSocket _socket;
    private readonly Link _outbound;
    private readonly Link _inbound;
    private ITimer? _timer;
    private TimeSpan _heardAt;
    private int _unanswered;

    public KeepAliveProbes(SimClock clock, SimSocket socket, Link outbound, Link inbound)
    {
        (_clock, _socket, _outbound, _inbound) = (clock, socket, outbound, inbound);
        _heardAt = clock.Elapsed;
        outbound.OnBlocked += () => ControlledThread.RunInside(Start);
        inbound.OnBlocked += () => ControlledThread.RunInside(Start);
    }

    private TimeSpan IdleTime => TimeSpan.FromSeconds(_socket.KeepAlive.IdleSeconds);

    private bool IsBlocked => _outbound.IsBlocked || _inbound.IsBlocked || _socket.Wire is { IsStranded: true };

    /// <summary>Called when a segment has arrived for the socket.</summary>
    public void NoteArrival() => (_heardAt, _unanswered) = (_clock.Elapsed, 0);

    /// <summary>Schedules the next probe if it could fail. Called after a fault, or a change of the options.</summary>
    public void Start()
    {
        if (!_socket.KeepAlive.IsOn || _socket.IsGone || !(IsBlocked || _socket.Peer is { IsGone: true }))
        {
            return;
        }

        if (_timer is null)
        {
            // All earlier probes were answered.
            _heardAt = _clock.Elapsed - TimeSpan.FromTicks((_clock.Elapsed - _heardAt).Ticks % IdleTime.Ticks);
        }

        if (_unanswered == 0)
        {
            ProbeAfter(_heardAt + IdleTime - _clock.Elapsed);
        }
    }

    private void ProbeAfter(TimeSpan delay)
    {
        _timer?.Dispose();
        var due = _clock.NotBefore(delay > TimeSpan.Zero ? delay : TimeSpan.Zero);
        _timer = _clock.CreateTimer(_ => ControlledThread.RunInside(Probe), null, due, Timeout.InfiniteTimeSpan);
    }

    private void Probe()
    {
        _timer = null;
        var options = _socket.KeepAlive;
        if (!options.IsOn || _socket.IsGone || _socket.IsConnecting)
        {
            return;
        }

        if (_clock.Elapsed < _heardAt + IdleTime)
        {
            ProbeAfter(_heardAt + IdleTime - _clock.Elapsed);
        }
        else if (IsBlocked && _unanswered++ < options.MaxProbes)
        {
            ProbeAfter(TimeSpan.FromSeconds(options.IntervalSeconds));
        }
        else if (IsBlocked || _socket.Peer is { IsGone: true })
        {
            _socket.Wire?.Break(IsBlocked ? Errno.TimedOut : Errno.ConnectionReset);
        }
        else
        {
            NoteArrival();
        }
    }
}
