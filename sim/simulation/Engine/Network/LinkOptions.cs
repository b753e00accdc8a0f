namespace Vigil.Sim.Engine.Network;

/// <summary>The behavior of the network between two processes without faults.</summary>
public record LinkOptions
{
    /// <summary>The minimum latency of a message.</summary>
    public TimeSpan LatencyMin { get; init; }

    /// <summary>
    /// The number of possible latencies, each <see cref="LatencyStep"/> above the last. With 1 every message has the
    /// minimum, and the order of arrival is chosen step by step instead. At least 1.
    /// </summary>
    public int Latencies { get; init; } = 1;

    /// <summary>The difference between successive latencies.</summary>
    public TimeSpan LatencyStep { get; init; } = TimeSpan.FromMilliseconds(1);

    /// <summary>
    /// The number of unread bytes at which a stream makes its sender wait, in each direction. A single message may
    /// exceed it.
    /// </summary>
    public int WindowBytes { get; init; } = 65_535;

    /// <summary>How long a connection can be interrupted before either end gives it up, as HTTP/2 pings do.</summary>
    public TimeSpan KeepAliveTimeout { get; init; } = TimeSpan.FromSeconds(10);
}
