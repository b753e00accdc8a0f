namespace Vigil.Client;

/// <summary>Measures for how long a watch has been interrupted. Thread-safe.</summary>
internal sealed class WatchOutage(TimeProvider time) : IWatchHealth
{
    /// <summary>Shorter interruptions, such as an election or a failover, are not reported.</summary>
    public static readonly TimeSpan Tolerance = TimeSpan.FromSeconds(10);

    /// <summary>Guards the fields below.</summary>
    private readonly object _gate = new();
    private long? _since;
    private Exception? _cause;

    /// <summary>Whether the watch is interrupted, however briefly.</summary>
    public bool IsActive
    {
        get
        {
            lock (_gate)
            {
                return _since is not null;
            }
        }
    }

    /// <summary>Describes the interruption once it has lasted for <see cref="Tolerance"/>; otherwise null.</summary>
    public TimeoutException? Failure
    {
        get
        {
            lock (_gate)
            {
                return _since is { } since && time.GetElapsedTime(since) >= Tolerance ? Describe(_cause) : null;
            }
        }
    }

    /// <inheritdoc/>
    public void Interrupted(Exception? cause)
    {
        lock (_gate)
        {
            _since ??= time.GetTimestamp();
            _cause = cause;
        }
    }

    /// <inheritdoc/>
    public void Connected()
    {
        lock (_gate)
        {
            _since = null;
        }
    }

    private static TimeoutException Describe(Exception? cause) => new(
        $"No member with a leader has been reachable for at least {Tolerance.TotalSeconds} seconds, so changes may be"
        + " missing. Check the cluster, and give the client the endpoints of all members.",
        cause);
}
