using System.Collections.Concurrent;
using System.Runtime.ExceptionServices;
using Vigil.Sim.Engine;

namespace Vigil.Sim.RaceFinder;

/// <summary>
/// Runs one execution on threads: passes the turn from one thread to the next, as the scheduler chooses.
/// </summary>
/// <remarks>
/// Only the thread that has the turn may use the scheduler and the members of this class, except
/// <see cref="FromOutside"/> and <see cref="WaitForEnd"/>.
/// </remarks>
internal sealed class ThreadScheduler(
    Scheduler scheduler, ExecutionPlan plan, FaultInjector faults, IStepObserver? observer, Task end, int maxSteps)
{
    /// <summary>The site of the choice whether another thread of the pool runs the next work item.</summary>
    public const string WorkerSite = "worker";

    /// <summary>How long a thread may take to unwind after the execution has ended.</summary>
    private static readonly TimeSpan UnwindTimeout = TimeSpan.FromSeconds(2);

    /// <summary>The time that a thread takes to spin or compute between two calls of <see cref="Spin"/>.</summary>
    private static readonly TimeSpan SpinTime = TimeSpan.FromMilliseconds(1);

    private readonly Stack<ControlledThread> _idle = new();
    private readonly List<ControlledThread> _threads = [];
    private readonly LockWaits _blocked = new(scheduler);
    private readonly ConcurrentQueue<Action> _outside = new();
    private readonly Turn _over = new();
    private readonly ManualResetEventSlim _ended = new();
    private readonly List<string> _waiting = [];
    private List<object> _awaitedLocks = [];
    private ExceptionDispatchInfo? _failure;
    private bool _isConcurrent;
    private long _checkedPosts;

    /// <summary>The number of steps that have done more than to spin.</summary>
    private int _progress;

    /// <summary>The scheduler of the execution.</summary>
    public Scheduler Scheduler => scheduler;

    /// <summary>Records what the steps touch.</summary>
    public Footprints Footprints { get; } = new(scheduler, plan.FootprintDetail);

    /// <summary>The clocks that the code under test reads.</summary>
    public Clocks Clocks { get; } = new(scheduler, plan);

    /// <summary>Whether no timer is set, and all other threads wait or spin.</summary>
    public bool IsAlone => scheduler.AllEnabled(BusyClock.IsYield) && scheduler.UntilNextTimer() is null;

    /// <summary>The work of the thread pool.</summary>
    public PoolWork Pool => field ??= new PoolWork(this);

    /// <summary>The simulated machines; null in a test without any. Set before the run.</summary>
    public MachineHost? Machines { get; set; }

    /// <summary>The threads that have not ended.</summary>
    public IReadOnlyList<ControlledThread> Threads => _threads;

    /// <summary>Follows the steps; null for none.</summary>
    public IStepObserver? Observer => observer;

    /// <summary>True once the execution has ended. Threads that still wait are unwound.</summary>
    public bool IsOver { get; private set; }

    /// <summary>
    /// Describes the threads that were still waiting when the execution ended. Complete after <see cref="Run()"/>.
    /// </summary>
    public IReadOnlyList<string> Waiting => _waiting;

    /// <summary>Whether another thread could run, if the one that has the turn let it.</summary>
    public bool HasOthers => scheduler.HasEnabled || _blocked.Exist;

    /// <summary>Whether steps run in a fixed order, without preemption.</summary>
    public bool IsSequential => scheduler.Choices.IsSuspended;

    /// <summary>Lets a test wait until no other work can run.</summary>
    public IdleWaits Idle => field ??= new IdleWaits(scheduler, Pool);

    /// <summary>Keeps preempted threads paused while timers fire.</summary>
    public LongPauses LongPauses => field ??= new LongPauses(scheduler, Clocks, plan.PausesOutlastTimers);

    private BusyClock Busy => field ??= new BusyClock(scheduler, OnClockJump);

    /// <summary>Called during a step. Queued work makes a test concurrent, even if it later runs inline.</summary>
    public void NoteReadyWork()
    {
        if (scheduler.HasEnabled && _checkedPosts != scheduler.Posted && !scheduler.Choices.IsFrozen)
        {
            _checkedPosts = scheduler.Posted;
            NoteConcurrency();
        }
    }

    /// <summary>Runs the execution to its end, on other threads than the caller's.</summary>
    /// <exception cref="UncontrolledException">A thread did not end with the execution.</exception>
    public bool Run()
    {
        using var affinity = new CpuAffinity();
        NewWorker().Wake();
        _over.Take();
        _ended.Set();
        Unwind();
        _failure?.Throw();
        return end.IsCompleted;
    }

    /// <summary>Lets other threads run until something ends the wait.</summary>
    /// <param name="me">The thread that has the turn.</param>
    /// <param name="what">A description of what it waits for.</param>
    /// <param name="milliseconds">The timeout; negative for none.</param>
    /// <param name="isFree">
    /// Returns whether the thread may resume, and is called before each step; null when the wait is ended by
    /// <see cref="Wakeup.Fire"/>.
    /// </param>
    /// <param name="onWait">
    /// Called with the object that ends the wait, before other threads run; null for no callback.
    /// </param>
    /// <param name="next">What the thread will use when it resumes, if that is known; null for anything.</param>
    /// <returns>False on a timeout.</returns>
    /// <exception cref="ExecutionOverException">The execution has ended.</exception>
    /// <exception cref="ThreadInterruptedException">The thread was interrupted.</exception>
    public bool Wait(
        ControlledThread me,
        string what,
        int milliseconds,
        Func<bool>? isFree = null,
        Action<Wakeup>? onWait = null,
        object? next = null)
    {
        ThrowIfOver();
        if (me.Check is not null)
        {
            throw new InvalidOperationException($"An invariant can't wait for {what}. Read only what is available.");
        }

        Busy.Yields = 0;
        ThrowIf(me.IsInterrupted, me);
        var lane = scheduler.Current ?? throw new InvalidOperationException("A thread waited outside a step.");
        var wakeup = new Wakeup(me, lane, what, Footprints.Before(lane, next));
        using var timer = milliseconds < 0
            ? null
            : lane.Process.Clock.CreateTimer(
                _ => wakeup.Fire(isTimeOut: true),
                null,
                lane.Process.Clock.NotBefore(TimeSpan.FromMilliseconds(milliseconds)),
                Timeout.InfiniteTimeSpan);
        if (isFree is not null)
        {
            _blocked.Add(wakeup, isFree);
        }

        onWait?.Invoke(wakeup);
        observer?.Stopping(wakeup);
        (me.WaitsFor, me.Wakeup) = (what, wakeup);
        PassOn(me);
        (me.WaitsFor, me.Wakeup) = (null, null);
        ThrowIf(wakeup.IsInterrupted, me);
        return !wakeup.IsTimedOut;
    }

    /// <summary>Waits without a timeout until a lock may be free.</summary>
    public void WaitForLock(ControlledThread me, string what, object monitor, Func<bool> isFree)
    {
        me.Entering = monitor;
        try
        {
            Wait(me, what, Timeout.Infinite, isFree, _blocked.AddUnlimited, next: monitor);
        }
        finally
        {
            me.Entering = null;
        }
    }

    /// <summary>Waits until another thread has done more than to spin.</summary>
    /// <param name="me">The thread that has the turn.</param>
    /// <param name="call">The call whose loop spins, if any. The wait doesn't end once that call is abandoned.</param>
    public void WaitForProgress(ControlledThread me, ScenarioCall? call = null)
    {
        // The end of this step will add one.
        var seen = _progress;
        _progress--;
        var what = call is null ? "another thread, by spinning" : $"another thread, in a loop in {call.Loop}";
        Wait(me, what, Timeout.Infinite, () => _progress > seen && call?.IsAbandoned != true);
    }

    /// <summary>The remaining part of a timeout, in milliseconds; negative for none.</summary>
    /// <param name="milliseconds">The whole timeout; negative for none.</param>
    /// <param name="begin">When the wait began, as <see cref="Scheduler.Now"/>.</param>
    public int Left(int milliseconds, TimeSpan begin) => milliseconds < 0
        ? milliseconds
        : (int)Math.Max(0, milliseconds - (long)(scheduler.Now - begin).TotalMilliseconds);

    /// <summary>Lets the scheduler choose which thread runs next, which may be this one.</summary>
    /// <param name="me">The thread that has the turn.</param>
    /// <param name="what">What the thread is about to do, for the story; empty to leave it out.</param>
    /// <param name="next">Returns what the thread will touch when it resumes; null for anything.</param>
    public void Yield(ControlledThread me, string what = "", Func<Lane, Footprint>? next = null)
    {
        ThrowIfOver();
        if (scheduler.Current is { } lane && me.Check is null)
        {
            var isYield = next is null;
            Busy.Yields += isYield ? 1 : 0;
            var wakeup = new Wakeup(me, lane, what, next?.Invoke(lane) ?? Footprints.Before(lane))
            {
                IsYield = isYield,
                IsPause = !isYield,
            };
            wakeup.Fire();
            observer?.Stopping(wakeup);
            PassOn(me);
        }
    }

    /// <summary>
    /// Called when a thread has run for long without waiting, and may be spinning: lets others run, and takes time if
    /// they only spin too.
    /// </summary>
    public void Spin(ControlledThread me)
    {
        if (HasOthers || scheduler.HasTimers)
        {
            if (scheduler.AllEnabled(BusyClock.IsYield))
            {
                scheduler.StandStill(SpinTime);
            }

            Yield(me);
        }
    }

    /// <summary>The controlled thread for a .NET thread that has not ended; null for any other.</summary>
    public ControlledThread? Find(Thread thread) => _threads.Find(controlled => controlled.Thread == thread);

    /// <summary>Adds a thread that the code under test starts. It begins to run when it is chosen.</summary>
    public ControlledThread Add(string name, Thread thread)
    {
        ThrowIfOver();
        var controlled = new ControlledThread(name) { Thread = thread };
        _threads.Add(controlled);
        var process = scheduler.Current?.Process
            ?? throw new InvalidOperationException("A thread was started outside a step.");
        Footprints.Made(controlled);
        var lane = scheduler.NewLane(process, name, Footprints.NewLane(process));
        new Wakeup(controlled, lane, "its start", Footprints.Before(lane)).Fire();
        return controlled;
    }

    /// <summary>Removes a thread that has finished, and passes its turn on.</summary>
    public void Leave(ControlledThread me)
    {
        me.HasEnded = true;
        _threads.Remove(me);
        if (!IsOver)
        {
            PassOn(me, isLeaving: true);
        }
    }

    /// <summary>Blocks an uncontrolled thread until the execution has ended.</summary>
    public void WaitForEnd() => _ended.Wait();

    /// <summary>
    /// Enters a lock that an uncontrolled thread, such as the finalizer's, holds for a moment. Waiting for it must not
    /// be a step, because it depends on real time. False when a controlled thread may be the one that holds it.
    /// </summary>
    public bool EnterAfterUncontrolled(ControlledThread me, object monitor) =>
        !IsOver
        && _threads.TrueForAll(one => one == me || one.IsIdle || (Machines is not null && !one.Holds(me, monitor)))
        && LockWaits.WaitInRealTime(() => Monitor.TryEnter(monitor));

    /// <summary>Queues an action from an uncontrolled thread. It runs at the end of the current step.</summary>
    public void FromOutside(Action what) => _outside.Enqueue(what);

    /// <summary>
    /// Ends the execution because of an operation that can't be controlled, even if the test catches the exception.
    /// </summary>
    /// <param name="what">What the test does, as a predicate: <c>starts another process</c>.</param>
    public Exception Refuse(string what)
    {
        var refusal = new UncontrolledException(
            $"The test {what}{UserStack.Here()}. The search can't control or replay that.");
        Fail(refusal);
        return refusal;
    }

    /// <summary>Ends the execution with an exception that the code under test did not catch.</summary>
    /// <remarks>Choices are frozen when the test has passed. What runs then has no part in its result.</remarks>
    public void Fail(Exception failure) =>
        _failure ??= scheduler.Choices.IsFrozen ? null : ExceptionDispatchInfo.Capture(failure);

    private void NoteConcurrency()
    {
        if (!_isConcurrent && plan.OnConcurrency is { } tell
            && !scheduler.AllEnabled(static step => WorkCode.IsOfTestFramework(step.State)))
        {
            _isConcurrent = true;
            tell();
        }
    }

    private void OnClockJump(TimeSpan distance)
    {
        plan.OnLimit?.Invoke(SimulationLimits.ClockJump);
        observer?.ClockJumped(distance);
    }

    private static void ThrowIf(bool isInterrupted, ControlledThread me)
    {
        if (isInterrupted)
        {
            me.IsInterrupted = false;
            throw new ThreadInterruptedException();
        }
    }

    private void ThrowIfOver()
    {
        if (IsOver)
        {
            if (Machines is not null)
            {
                ControlledThread.Current?.StopIfEndless();
            }

            throw new ExecutionOverException();
        }
    }

    /// <summary>Ends the current step and begins the next one; false when the execution has ended.</summary>
    /// <param name="me">The thread that runs the current step.</param>
    private bool Next(ControlledThread me)
    {
        if (scheduler.Current is not null)
        {
            RunOutside();
            faults.AfterStep(Pool);
            Machines?.AfterStep(me);
            _progress++;
            Footprints.End(me);
            observer?.Ended();
            scheduler.End();
        }
        else
        {
            // What came before the first step belongs to an earlier execution.
            _outside.Clear();
        }

        faults.BeforeStep(Clocks);
        _blocked.WakeUnblocked();
        Idle.BeforeStep(Busy.OnlyYields);
        Busy.Advance();
        LongPauses.BeforeStep();
        var limit = maxSteps + Idle.SequentialSteps;
        if (_failure is null && !_blocked.IsOverdue() && (scheduler.CanStep(end, limit)
            || (!end.IsCompleted && _blocked.WaitForUncontrolledThreads() && scheduler.CanStep(end, limit))))
        {
            if (scheduler.Candidates.Length > 1)
            {
                NoteConcurrency();
            }

            scheduler.Begin();
            Machines?.Enter(scheduler.Chosen.Lane.Process);
            Footprints.Begin((scheduler.Chosen.State as Wakeup)?.ControlledThread);
            observer?.Began(scheduler.Chosen);
            return true;
        }

        scheduler.Leave();
        observer?.Over(isComplete: end.IsCompleted || _failure is not null);
        if (!end.IsCompleted && _failure is null && ControlledThreads.TestBody is { IsCompleted: false } test)
        {
            _waiting.Add($"the test {WaitDescription.Describe(test, SourceLines.OfStateMachine)}");
        }
        else if (!end.IsCompleted && ControlledThreads.Test is { IsCompleted: false })
        {
            _waiting.Add("the test waits for its setup, its cleanup, or an async void method");
        }

        _awaitedLocks = [.. _threads.Where(static one => one.WaitsFor is not null).Select(static one => one.Entering)
            .OfType<object>().Distinct(ReferenceEqualityComparer.Instance)];
        IsOver = true;
        return false;
    }

    /// <summary>Runs what uncontrolled threads have queued, as a part of the current step.</summary>
    private void RunOutside()
    {
        while (_outside.TryDequeue(out var what))
        {
            what();
        }
    }

    /// <summary>Passes the turn to the next thread, and blocks until it comes back.</summary>
    private void PassOn(ControlledThread me, bool isLeaving = false)
    {
        me.StoppedIn = scheduler.Current?.Process;
        if (!Next(me))
        {
            _over.Give();
        }
        else if (scheduler.Chosen.State is not Wakeup { ControlledThread: var next })
        {
            (_idle.TryPop(out var worker) ? worker : NewWorker()).Wake();
        }
        else if (next == me)
        {
            me.StoppedIn = null;
            return;
        }
        else
        {
            next.Wake();
        }

        if (!isLeaving)
        {
            me.Park();
            if (IsOver && !end.IsCompleted && me.StoppedIn is { IsAlive: true } process
                && !UserStack.IsInTestFramework())
            {
                var where = Machines is null ? "" : $"{process.Name}: ";
                _waiting.Add(where + UserStack.DescribeStuck(me, _awaitedLocks));
            }

            me.StoppedIn = null;
            ThrowIfOver();
        }
    }

    private ControlledThread NewWorker()
    {
        var worker = WorkerThread.Take();
        var controlled = new ControlledThread("worker") { Thread = worker.Thread, Worker = worker };
        _threads.Add(controlled);
        worker.Start(() => Work(controlled));
        return controlled;
    }

    private void Work(ControlledThread me)
    {
        ControlledThread.Current = me;
        me.Park();
        try
        {
            RunSteps(me);
        }
        catch (Exception fault)
        {
            // Without this, the execution would wait for ever for the turn that this thread has.
            _failure ??= ExceptionDispatchInfo.Capture(fault);
            IsOver = true;
            _over.Give();
        }
    }

    /// <summary>Runs steps, and parks while the next step belongs to another thread.</summary>
    private void RunSteps(ControlledThread me)
    {
        // The first worker begins the execution; any other is woken after its step has been chosen.
        var hasStep = scheduler.Current is not null || Next(me);
        while (!IsOver)
        {
            if (scheduler.Chosen.State is Wakeup { ControlledThread: var next })
            {
                _idle.Push(me);
                next.Wake();
                me.Park();
                continue;
            }

            Run(me, scheduler.Chosen);
            if (IsOver)
            {
                return;
            }

            hasStep = Next(me);
            if (hasStep && plan.MovesWork && scheduler.Chosen.State is not (null or Wakeup or SimTimer)
                && scheduler.Choices.Next(ChoiceKind.Step, WorkerSite, 2) == 1)
            {
                observer?.Moved();
                var other = _idle.TryPop(out var idle) ? idle : NewWorker();
                _idle.Push(me);
                other.Wake();
                me.Park();
            }
        }

        if (!hasStep)
        {
            _over.Give();
        }
    }

    private void Run(ControlledThread me, Step step)
    {
        SynchronizationContext.SetSynchronizationContext(step.Lane);
        me.IsInside = false;
        me.IsIdle = false;
        me.IsInterrupted = false;
        Busy.Yields = 0;
        try
        {
            step.Run();
        }
        catch (Exception) when (IsOver)
        {
            // The execution ended while the step was waiting, so its exception means nothing.
        }
        catch (Exception failure)
        {
            if (_failure is not null || Machines?.TryCrash(failure) != true)
            {
                Fail(failure);
            }
        }
        finally
        {
            me.IsInside = true;
            me.IsIdle = true;
        }
    }

    /// <summary>
    /// Ends the threads that still wait, one after another: their waits throw, and they run their cleanup code. Idle
    /// workers usually stay for the next execution.
    /// </summary>
    private void Unwind()
    {
        foreach (var controlled in _threads.ToList())
        {
            var stays = controlled.Worker?.Release(controlled.IsIdle) == true;
            Machines?.Enter(controlled.StoppedIn);
            controlled.Wake();
            if (!stays && !controlled.WaitForEnd(UnwindTimeout))
            {
                throw new UncontrolledException(
                    $"The thread {controlled.Name} did not end with the test, "
                    + "because it catches the exception that should end it. Stop the thread before the test ends.");
            }

            controlled.Worker?.AwaitMutexes();
        }
    }
}
