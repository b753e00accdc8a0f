using System.Runtime.CompilerServices;
using Vigil.Sim.Engine;

namespace Vigil.Sim.RaceFinder;

/// <summary>
/// Work that is queued to the thread pool. Each item runs as a step of the machine whose code queued it.
/// </summary>
internal sealed class PoolWork
{
    private readonly ThreadScheduler _scheduler;
    private readonly SendOrPostCallback _run;
    private readonly ConditionalWeakTable<object, Lane> _lanes = [];
    private readonly ConditionalWeakTable<object, Queued> _queued = [];
    private readonly Dictionary<object, ITimer> _timers = new(ReferenceEqualityComparer.Instance);

    /// <summary>The items that found all threads of the pool busy.</summary>
    private readonly Queue<object> _starved = new();

    private int _running;

    public PoolWork(ThreadScheduler scheduler) => (_scheduler, _run) = (scheduler, Run);

    /// <summary>Queues an item from a controlled thread.</summary>
    public int Enqueue(ControlledThread me, object item)
    {
        if (me.Items > 0 && item is Task task && !task.CreationOptions.HasFlag(TaskCreationOptions.PreferFairness))
        {
            _queued.AddOrUpdate(item, new Queued(me, me.Items));
        }

        return Enqueue(item);
    }

    /// <summary>Queues an item that no thread can take back.</summary>
    /// <param name="item">The item.</param>
    /// <param name="process">The process that runs it; null for that of the current step.</param>
    public int Enqueue(object item, SimProcess? process = null)
    {
        if (!_scheduler.IsOver)
        {
            var lane = LaneOf(item, process ?? Process);
            _scheduler.Observer?.Queued(item);
            lane.Post(_run, item, _scheduler.Footprints.Before(lane));
        }

        return 1;
    }

    /// <summary>Queues an item from an uncontrolled thread. What follows from it is not reproducible.</summary>
    public int EnqueueFromOutside(object item)
    {
        // Machines leave their objects as they are. What finalizes them must not bring their code to life again.
        if (_scheduler.Machines is not null && (_scheduler.IsOver || SystemThread.IsFinalizer))
        {
            return 1;
        }

        ControlledThreads.Note($"work that came from another thread: {WorkNames.Of(item)}");
        _scheduler.FromOutside(() => Enqueue(item));
        return 1;
    }

    /// <summary>Removes an item from the queue, so that the caller runs it inline instead of waiting for it.</summary>
    /// <remarks>
    /// In .NET, a pool thread can do so with items that it has queued itself, unless another thread was faster. Which
    /// worker runs which item is not decided here, so an item also counts as the caller's own if the worker that
    /// queued it has since finished its item.
    /// </remarks>
    public int TryPop(ControlledThread me, object item)
    {
        _scheduler.NoteReadyWork();
        var scheduler = _scheduler.Scheduler;
        var isOwn = me.Items > 0 && _queued.TryGetValue(item, out var queued) && (queued.By == me || queued.IsDone);
        var runsInline = isOwn && scheduler.Has(item) && scheduler.Choices.Next(ChoiceKind.Step, "inline", 2) == 1;
        return runsInline && scheduler.TryTake(item) ? 1 : 0;
    }

    /// <summary>Sets the time at which a timer queue is processed; a later call replaces an earlier one.</summary>
    public int SetTimer(object queue, uint milliseconds)
    {
        if (_scheduler.IsOver)
        {
            return 1;
        }

        _scheduler.Footprints.TouchTasks();
        var due = TimeSpan.FromMilliseconds(milliseconds);

        // A queue that is processed early only sets its timer again. Machines have too many timers for that.
        due = _scheduler.Machines is null ? due : Process.Clock.NotBefore(due);
        if (_timers.TryGetValue(queue, out var timer))
        {
            timer.Change(due, Timeout.InfiniteTimeSpan);
        }
        else
        {
            _timers.Add(
                queue,
                Process.Clock.CreateTimer(new TimerCallback(_run), queue, due, Timeout.InfiniteTimeSpan));
        }

        return 1;
    }

    /// <summary>After the execution: an item that a static pool keeps must not keep its lane.</summary>
    public void Forget()
    {
        _lanes.Clear();
        _queued.Clear();
    }

    private void Run(object? item)
    {
        if (item is null || ControlledThread.Current is not { } me)
        {
            throw new InvalidOperationException("The current thread runs no work item.");
        }

        // Pool threads have no synchronization context: awaits on them resume on the pool.
        SynchronizationContext.SetSynchronizationContext(null);
        me.IsInside = true;
        ThreadPool.GetMaxThreads(out var threads, out _);
        if (_running >= threads)
        {
            _starved.Enqueue(item);
            return;
        }

        _running++;
        me.Items++;
        _scheduler.Footprints.BeginWork(me, item);
        me.IsInside = false;
        ThreadPoolInternals.Execute(item, Thread.CurrentThread);
        _scheduler.Footprints.EndWork();
        _running--;
        if (_starved.TryDequeue(out var next))
        {
            me.IsInside = true;
            Enqueue(next);
        }
    }

    private SimProcess Process =>
        _scheduler.Scheduler.Current?.Process ?? throw new InvalidOperationException("Work was queued outside a step.");

    /// <summary>An async method is queued as the same object each time, and so has one lane.</summary>
    private Lane LaneOf(object item, SimProcess process)
    {
        if (!_lanes.TryGetValue(item, out var lane) || lane.Process != process)
        {
            _lanes.AddOrUpdate(item, lane = _scheduler.Scheduler.NewLane(
                process, WorkNames.Of(item), _scheduler.Footprints.NewLane(process)));
        }

        return lane;
    }

    /// <summary>The pool thread that queued a task, and the number of the item that it was running.</summary>
    private sealed record Queued(ControlledThread By, int During)
    {
        /// <summary>Whether the thread has finished that item.</summary>
        public bool IsDone => By.IsIdle || By.Items != During;
    }
}
