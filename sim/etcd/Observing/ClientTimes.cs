namespace Vigil.Sim.Etcd;

/// <summary>Derives the durations of faults from the TTLs and deadlines that the clients have used.</summary>
internal sealed class ClientTimes
{
    /// <summary>Longer TTLs and deadlines can't expire within an execution.</summary>
    public const int MaxSeconds = 600;

    /// <summary>The time for an election, and for another client to take over.</summary>
    private const double TakeoverSeconds = 10;

    /// <summary>Exceeds the usual timeouts of requests and pings, which a member can't see.</summary>
    private const double MinLongSeconds = 30;

    private double? _ttl;
    private double? _deadline;

    /// <summary>A time that outlasts every lease and deadline.</summary>
    public TimeSpan Long => TimeSpan.FromSeconds(
        Math.Ceiling(Math.Max(MinLongSeconds, Math.Max(_ttl ?? 0, _deadline ?? 0) + TakeoverSeconds)));

    /// <summary>The durations to choose from, beginning with the shortest.</summary>
    public TimeSpan[] All =>
    [
        .. ((double[])[0.1, 0.1, 1, (_deadline ?? 3) + 1, (_ttl ?? 10) * 0.7, (_ttl ?? 10) + 2])
            .Select(static seconds => TimeSpan.FromMilliseconds(Math.Round(seconds * 10) * 100)),
        Long,
        Long,
    ];

    /// <summary>Notes the TTL of a lease.</summary>
    public void AddTtl(long seconds) => _ttl = Longer(_ttl, seconds);

    /// <summary>Notes the time that a call may take; zero for no deadline.</summary>
    public void AddDeadline(TimeSpan timeout) => _deadline = Longer(_deadline, timeout.TotalSeconds);

    private static double? Longer(double? known, double seconds) =>
        seconds is > 0 and <= MaxSeconds ? Math.Max(known ?? 0, seconds) : known;
}
