using Vigil.Sim.Engine.Network;

namespace Vigil.Sim.Engine;

/// <summary>The network from one process to another, in one direction.</summary>
internal sealed class Link(SimNetwork network, string from, string to)
{
    private readonly Dictionary<string, string> _names = new(StringComparer.Ordinal);

    /// <summary>The virtual time at which the segments in flight will have passed.</summary>
    private TimeSpan _busyUntil;

    public LinkOptions Options => network.Options;

    /// <summary>The state of the link, as <see cref="Footprint.Resource"/>.</summary>
    public int Resource { get; } = network.NewObject();

    public string From => from;

    public string To => to;

    /// <summary>True while nothing gets through. Messages that are sent meanwhile wait, as with TCP.</summary>
    public bool IsBlocked { get; set; }

    /// <summary>The number of faults that refuse new connections in this direction, as a firewall does.</summary>
    public int Refusals { get; set; }

    /// <summary>Called when it is blocked; null for no callback.</summary>
    public Action? OnBlocked { get; set; }

    /// <summary>Called when it is unblocked; null for no callback.</summary>
    public Action? OnUnblocked { get; set; }

    /// <summary>Called when its connections are reset; null for no callback.</summary>
    public Action? OnReset { get; set; }

    /// <summary>Called when the connections that are open now become half-open.</summary>
    public Action? OnStranded { get; set; }

    /// <summary>The latency that is added to each message.</summary>
    public TimeSpan Extra { get; set; }

    /// <summary>The bandwidth; null for no limit.</summary>
    /// <remarks>Streams with flow control share it. Every other gRPC stream gets all of it.</remarks>
    public int? BytesPerSecond { get; set; }

    /// <summary>
    /// Creates a lane for this link. The full name is cached, because all calls of a method share it.
    /// </summary>
    public Lane NewLane(string name)
    {
        if (!_names.TryGetValue(name, out var full))
        {
            full = $"{from}→{to} {name}";
            _names.Add(name, full);
        }

        return network.NewLane(full);
    }

    /// <summary>Returns the time that the bandwidth adds to the latency of a message.</summary>
    public TimeSpan TransferTimeOf(int bytes) =>
        BytesPerSecond is { } rate ? TimeSpan.FromMilliseconds(1000L * bytes / rate) : TimeSpan.Zero;

    /// <summary>Queues a segment behind those of all streams, and returns the time until it has passed.</summary>
    public TimeSpan Occupy(int bytes, TimeSpan now)
    {
        network.Touch(Resource);
        _busyUntil = (_busyUntil > now ? _busyUntil : now) + TransferTimeOf(bytes);
        return _busyUntil - now;
    }

    public TimeSpan DrawLatency() =>
        Extra + Options.LatencyMin
        + (Options.LatencyStep * network.Choices.Next(ChoiceKind.Latency, "net.latency", Options.Latencies));
}
