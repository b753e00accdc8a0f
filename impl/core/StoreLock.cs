namespace Vigil.Core;

/// <summary>The store's only lock. It guards the store, its parts and its streams.</summary>
/// <remarks>
/// Readers that are signaled under it are woken once it is released. So whoever holds it must not enter it again: the
/// inner scope would wake them under the lock.
/// </remarks>
internal sealed class StoreLock
{
    private readonly object _gate = new();
    private WakeList _wakes;

    /// <summary>Called after each release, where another thread could run. Only the simulator sets it.</summary>
    public Action? OnReleased { get; set; }

    /// <summary>Takes the lock until the scope is disposed.</summary>
    public Scope Enter()
    {
        Monitor.Enter(_gate);
        return new Scope(this);
    }

    /// <summary>Wakes a stream's reader after the release, if it waits and has work. Call it under the lock.</summary>
    public void Signal(WatchStream stream)
    {
        if (stream.Reader is { } reader && stream.HasWork)
        {
            stream.Reader = null;
            _wakes.Add(reader);
        }
    }

    private void Exit()
    {
        var wakes = _wakes;
        _wakes = default;
        Monitor.Exit(_gate);
        wakes.Wake();
        OnReleased?.Invoke();
    }

    /// <summary>Holds the lock. It lives on the stack, so it can't be held over an await.</summary>
    internal readonly ref struct Scope(StoreLock held)
    {
        /// <summary>Releases the lock, and then wakes the readers that were signaled.</summary>
        public void Dispose() => held.Exit();
    }
}
