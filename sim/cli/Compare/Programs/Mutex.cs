using Vigil.Sim.Engine;

namespace Vigil.Sim.Cli;

/// <summary>A lock with its condition variable. A thread that finds it taken tries again when it is released.</summary>
internal sealed class Mutex
{
    private readonly Scheduler _scheduler;
    private readonly int _resource;
    private readonly List<TaskCompletionSource> _queue = [];
    private readonly List<TaskCompletionSource> _sleepers = [];
    private bool _isTaken;

    internal Mutex(Scheduler scheduler)
    {
        _scheduler = scheduler;
        _resource = scheduler.Causality.NewObject();
    }

    /// <summary>
    /// Acquires the lock. A thread that already holds it waits forever, because the lock is not reentrant.
    /// </summary>
    public async Task LockAsync()
    {
        while (!await TryTake())
        {
            var waiting = new TaskCompletionSource();
            _queue.Add(waiting);
            await waiting.Task;
        }
    }

    /// <summary>Releases the lock.</summary>
    public async Task UnlockAsync() => await Do(Release);

    /// <summary>Releases the lock, waits for a pulse, and acquires the lock again.</summary>
    public async Task WaitAsync()
    {
        var sleeping = new TaskCompletionSource();
        await Do(() =>
        {
            _sleepers.Add(sleeping);
            Release();
        });
        await sleeping.Task;
        await LockAsync();
    }

    /// <summary>Wakes the first thread that waits for a pulse, if there is one.</summary>
    public async Task PulseAsync() => await Do(() => Wake(_sleepers, most: 1));

    private static void Wake(List<TaskCompletionSource> waiting, int most)
    {
        var woken = waiting.Take(most).ToArray();
        waiting.RemoveRange(0, woken.Length);
        foreach (var one in woken)
        {
            one.SetResult();
        }
    }

    private Access<bool> TryTake() => new(_scheduler, new Footprint(_resource, Writes: true), () =>
    {
        var wasTaken = _isTaken;
        _isTaken = true;
        return !wasTaken;
    });

    private Access<bool> Do(Action act) => new(_scheduler, new Footprint(_resource, Writes: true), () =>
    {
        act();
        return true;
    });

    private void Release()
    {
        _isTaken = false;
        Wake(_queue, most: int.MaxValue);
    }
}
