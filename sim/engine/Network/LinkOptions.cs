namespace Vigil.Sim.Engine.Network;

/// <summary>Represents the behavior of the simulated network between two processes when no fault is active.</summary>
public sealed record LinkOptions
{
    /// <summary>Gets the minimum latency of a message.</summary>
    public TimeSpan LatencyMin { get; init; }

    /// <summary>Gets the number of possible latencies, which must be at least 1. The default is 1.</summary>
    /// <remarks>
    /// The latencies start at <see cref="LatencyMin"/> and are <see cref="LatencyStep"/> apart. With 1, every message
    /// has the minimum latency, and the scheduler chooses the order of arrival.
    /// </remarks>
    public int Latencies { get; init; } = 1;

    /// <summary>Gets the difference between successive latencies. The default is 1 millisecond.</summary>
    public TimeSpan LatencyStep { get; init; } = TimeSpan.FromMilliseconds(1);

    /// <summary>Gets the flow-control window of a stream in each direction, in bytes. The default is 65,535.</summary>
    /// <remarks>
    /// The sender waits when this many bytes are unread. A single message can be larger than the window.
    /// </remarks>
    public int WindowBytes { get; init; } = 65_535;

    /// <summary>
    /// Gets how long a connection can be interrupted before either end closes it, as with HTTP/2 keep-alive pings. The
    /// default is 10 seconds.
    /// </summary>
    public TimeSpan KeepAliveTimeout { get; init; } = TimeSpan.FromSeconds(10);
}
