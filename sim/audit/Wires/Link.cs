namespace Vigil.Sim.Audit;

/// <summary>
/// One direction of all connections between two endpoints, which can be slowed or stalled. Thread-safe.
/// </summary>
/// <param name="time">The clock for delays.</param>
internal sealed class Link(TimeProvider time)
{
    private readonly object _gate = new();
    private TaskCompletionSource? _stall;
    private int _stalls;
    private int _delayMs;
    private int _bytesPerSecond;

    /// <summary>
    /// Blocks the link until <see cref="Resume"/> was called as many times. Data sent in the meantime is delayed, as
    /// with packet loss.
    /// </summary>
    public void Stall()
    {
        lock (_gate)
        {
            _stalls++;
            _stall ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        }
    }

    /// <summary>Ends one call of <see cref="Stall"/>.</summary>
    public void Resume()
    {
        lock (_gate)
        {
            _stalls = Math.Max(0, _stalls - 1);
            if (_stalls == 0)
            {
                _stall?.TrySetResult();
                _stall = null;
            }
        }
    }

    /// <summary>Limits the speed of the link.</summary>
    /// <param name="delayMs">The delay of each chunk in milliseconds; 0 for none.</param>
    /// <param name="bytesPerSecond">The bandwidth in bytes per second; 0 for unlimited.</param>
    public void Slow(int delayMs, int bytesPerSecond)
    {
        Volatile.Write(ref _delayMs, delayMs);
        Volatile.Write(ref _bytesPerSecond, bytesPerSecond);
    }

    /// <summary>Waits for as long as the link needs to transfer the bytes.</summary>
    public async Task PassAsync(int bytes, CancellationToken cancellationToken)
    {
        var delay = Volatile.Read(ref _delayMs);
        var rate = Volatile.Read(ref _bytesPerSecond);
        if (delay > 0 || rate > 0)
        {
            var takes = TimeSpan.FromMilliseconds(delay + (rate > 0 ? 1000L * bytes / rate : 0));
            await Task.Delay(takes, time, cancellationToken);
        }

        while (Gate() is { } stall)
        {
            await stall.WaitAsync(cancellationToken);
        }
    }

    private Task? Gate()
    {
        lock (_gate)
        {
            return _stall?.Task;
        }
    }
}
