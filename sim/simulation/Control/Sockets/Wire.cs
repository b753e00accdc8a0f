using System.Text;
using System.Text.RegularExpressions;
using Vigil.Sim.Engine.Network;

namespace Vigil.Sim.Control.Sockets;

/// <summary>One direction of a TCP connection between two machines: segments arrive in order, and later.</summary>
/// <remarks>
/// Divergence: acknowledgements and windows take no time, and pass a blocked link. There are no keep-alive probes.
/// </remarks>
internal sealed partial class Wire
{
    /// <summary>How long Linux sends a segment again, by default.</summary>
    private static readonly TimeSpan RetransmissionTimeout = TimeSpan.FromSeconds(924);

    /// <summary>The number of first bytes of a segment in which a trace looks for HTTP.</summary>
    private const int MaxLineBytes = 200;

    private readonly Queue<(TimeSpan Due, Action Arrive, MessageRecord? Record)> _segments = [];
    private readonly SimNetwork _network;
    private readonly Link _link;
    private readonly SimSocket _sender;
    private readonly ITimer _timer;

    /// <param name="network">The network of the world.</param>
    /// <param name="link">The link that the segments cross.</param>
    /// <param name="sender">The socket that sends them.</param>
    public Wire(SimNetwork network, Link link, SimSocket sender)
    {
        (_network, _link, _sender) = (network, link, sender);
        _timer = network.Clock.CreateTimer(
            _ => ControlledThread.RunInside(Deliver), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        link.OnUnblocked += () => SetTimer(TimeSpan.Zero);
        link.OnReset += () => ControlledThread.RunInside(() => Break(Errno.ConnectionReset));
    }

    /// <summary>Sends a segment.</summary>
    /// <param name="arrive">Called when it arrives.</param>
    /// <param name="bytes">Its data, for the trace.</param>
    public void Send(Action arrive, ReadOnlySpan<byte> bytes = default)
    {
        _segments.Enqueue((_network.Clock.Elapsed + _link.DrawLatency(), arrive, Record(bytes)));
        if (_segments.Count == 1)
        {
            SetTimer(TimeSpan.Zero);
        }
    }

    /// <summary>Loses what is in flight, and ends the connection for the sender.</summary>
    public void Break(Errno error)
    {
        while (_segments.TryDequeue(out var segment))
        {
            End(segment.Record, isLost: true);
        }

        _sender.Abort(error);
    }

    [GeneratedRegex(@"^(?:(?<words>[A-Z]+ [!-~]+) HTTP/1\.[01]|HTTP/1\.[01] (?<words>[ -~]+))\r\n")]
    private static partial Regex HttpLine();

    private void Deliver()
    {
        var patience = _link.IsBlocked ? RetransmissionTimeout : TimeSpan.Zero;
        while (_segments.TryPeek(out var next) && next.Due + patience <= _network.Clock.Elapsed)
        {
            if (_link.IsBlocked)
            {
                Break(Errno.TimedOut);
                return;
            }

            End(_segments.Dequeue().Record, isLost: _sender.Peer is { IsGone: true });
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

    private MessageRecord? Record(ReadOnlySpan<byte> bytes)
    {
        if (_network.Log is not { } log
            || HttpLine().Match(Encoding.Latin1.GetString(bytes[..Math.Min(bytes.Length, MaxLineBytes)]))
                is not { Success: true } line)
        {
            return null;
        }

        var words = line.Groups["words"];
        var record = log.Sent(_link.From, _link.To, words.Value, log.NewCall(), words.Index == 0, Frame.Headers());
        record.Words = words.Value;
        return record;
    }

    private void End(MessageRecord? record, bool isLost)
    {
        if (_network.Log is { } log)
        {
            record?.End(log.Here(), isLost);
        }
    }
}
