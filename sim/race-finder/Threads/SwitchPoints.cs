using System.Data.Common;
using System.Diagnostics;
using Vigil.Sim.Engine;

namespace Vigil.Sim.RaceFinder;

/// <summary>
/// The places at which a thread that could go on lets others run: locks, shared uses, and long loops.
/// </summary>
/// <remarks>Called only by the thread that has the turn.</remarks>
internal sealed class SwitchPoints
{
    /// <summary>The site of the choice how long a pause lasts.</summary>
    public const string TimeSite = "pause-time";

    /// <summary>The longest time that the pauses of an execution take together, in milliseconds.</summary>
    public const int MaxPaused = 5;

    /// <summary>
    /// After this many uses in one step, the thread may be spinning until another one does something.
    /// </summary>
    private const int UsesPerSpin = 100_000;

    /// <summary>
    /// After this many locks in one step, code that isn't instrumented may be polling. The number is high because the
    /// locks that .NET takes depend on its caches, and must not change the steps of other code.
    /// </summary>
    private const int LocksPerSpin = 1_000_000;

    /// <summary>The number of uses that a call of <c>Thread.SpinWait</c> counts as.</summary>
    private const int UsesPerSpinWait = 10_000;

    /// <summary>The number of uses that a thread-safe call or a volatile read counts as, if it is repeated.</summary>
    private const int UsesPerPoll = 50;

    /// <summary>
    /// After this many spins, threads are not paused at shared places any more: others may be spinning until they go
    /// on, which takes real time.
    /// </summary>
    private const int MaxSpins = 20;

    /// <summary>After this many locks of instrumented code, threads don't switch at locks any more.</summary>
    private const int MaxLocks = 10_000;

    private readonly ThreadScheduler _scheduler;
    private readonly Chance _chance;
    private readonly ExecutionPlan _plan;
    private readonly DebuggerStop? _stop;
    private readonly RaceDetector _races;
    private SharedUse? _lastPoll;
    private int _paused;
    private int _locks;
    private (int Step, int Count) _stepLocks;
    private int _spins;
    private int _step;
    private int _uses;
    private int _accesses;
    private SharedUse? _lastOwnUse;

    /// <param name="scheduler">Passes the turn between threads.</param>
    /// <param name="chance">Decides at locks and fields.</param>
    /// <param name="plan">Where threads may switch.</param>
    /// <param name="stop">Stops a debugger; null for none.</param>
    public SwitchPoints(ThreadScheduler scheduler, Chance chance, ExecutionPlan plan, DebuggerStop? stop)
    {
        (_scheduler, _chance, _plan, _stop) = (scheduler, chance, plan, stop);
        _races = new RaceDetector { OnRace = Report };
        TypeInitializers = new TypeInitializers(scheduler);
    }

    /// <summary>The running class constructors, in which threads don't switch.</summary>
    public TypeInitializers TypeInitializers { get; }

    /// <summary>The number of uses so far.</summary>
    public long Uses { get; private set; }

    private bool MayTakeTime => _plan.PausesTakeTime && _paused < MaxPaused;

    private bool CouldOthersRun => _scheduler.HasOthers
        || (MayTakeTime && _scheduler.Scheduler.IsDueWithin(TimeSpan.FromMilliseconds(MaxPaused - _paused)));

    /// <summary>Whether <see cref="BeforeLock"/> is needed for the lock that a thread is about to enter.</summary>
    public bool MaySwitchAtLock(ControlledThread me) => _plan.Locks && (me.IsAtLock || !_plan.IsInstrumented);

    /// <summary>Called before a thread enters a lock.</summary>
    public void BeforeLock(ControlledThread me, object monitor)
    {
        (var isAnnounced, me.IsAtLock) = (me.IsAtLock, false);
        if (TypeInitializers.IsRunning(me) || _scheduler.IsSequential
            || !(_plan.IsInstrumented
                ? isAnnounced && _locks++ < MaxLocks
                : UserStack.EntersLockOfTest(new StackTrace(fNeedFileInfo: false))))
        {
            return;
        }

        if (_chance.Switches(Chance.LockSite))
        {
            _scheduler.Yield(me, next: lane => _scheduler.Footprints.Before(lane, monitor));
        }

        _scheduler.Footprints.Enter(me, monitor);
    }

    /// <summary>Counts any lock, and returns whether the caller must call <see cref="InterruptPolling"/>.</summary>
    public bool CountLock()
    {
        var step = _scheduler.Scheduler.Steps;
        var count = step == _stepLocks.Step ? _stepLocks.Count + 1 : 1;
        _stepLocks = (step, count % LocksPerSpin);
        return count == LocksPerSpin;
    }

    /// <summary>Lets other threads run, because this thread may be waiting for them in a loop.</summary>
    public void InterruptPolling(ControlledThread me)
    {
        if (!TypeInitializers.IsRunning(me))
        {
            Count(me, UsesPerSpin);
        }
    }

    /// <summary>Called when a thread spins for a moment.</summary>
    public void Spin(ControlledThread me)
    {
        if (!TypeInitializers.IsRunning(me))
        {
            Count(me, UsesPerSpinWait);
        }
    }

    /// <summary>Called before instrumented code uses what threads may share.</summary>
    public void BeforeUse(ControlledThread me, object? owner, SharedUse use)
    {
        if (_scheduler.IsOver || TypeInitializers.IsRunning(me))
        {
            return;
        }

        Uses++;
        if (use.IsOwn)
        {
            _scheduler.Machines?.HasRunOwnCode = true;
        }

        if (_plan.Covered is { } covered && !_scheduler.IsSequential && _scheduler.HasOthers)
        {
            covered.Add(use);
        }

        if (use.Kind == UseKind.Marker)
        {
            return;
        }

        if (_scheduler.IsSequential || (_plan.HasMachines && !use.IsOwn && !use.IsCommand && !_plan.Fields))
        {
            Count(me, use);
        }
        else
        {
            BeforeExploredUse(me, owner, use);
        }
    }

    /// <summary>Called with the task of what may have been a database command.</summary>
    /// <returns>The answer if it is to be a later step; otherwise null.</returns>
    public DelayedAnswer? Delay(ControlledThread me, Task task)
    {
        (var command, me.Command) = (me.Command, null);
        if (command is null || !_plan.DelaysAnswers || !task.IsCompleted || _scheduler.IsOver
            || _scheduler.Scheduler.Choices.Next(ChoiceKind.Step, DelayedAnswer.Site, 2) == 0)
        {
            return null;
        }

        _scheduler.Observer?.Delayed(command);
        return DelayedAnswer.Of(task);
    }

    /// <summary>Checks a use for races, and may pause the thread. Most uses don't get this far.</summary>
    private void BeforeExploredUse(ControlledThread me, object? owner, SharedUse use)
    {
        var what = use.Name;
        (me.IsAtLock, me.Copy) = (use.IsLock, null);
        if (use.Member == LibraryCalls.GetEnumerator)
        {
            me.Enumerated = owner;
        }

        if (use.IsUnresolved)
        {
            var target = use.Member == LibraryCalls.MoveNext ? me.Enumerated : owner;
            if (LibraryObjects.Resolve(use, target) is not { } resolved)
            {
                return;
            }

            // Direct calls of concurrent collections do not report their object either.
            (use, what) = (resolved.Use, resolved.Use.Name);
            owner = use.IsOfConcurrentCollection ? null : resolved.Owner;
            me.Copy = DictionaryCopy.Of(resolved.Owner, use);
        }
        else if (use.IsCommand)
        {
            if (owner is not DbCommand command)
            {
                return;
            }

            _scheduler.Machines?.Triggers.BeforeCommand(me, command.CommandText);

            // All commands count as using one database.
            owner = null;
            what = me.Command = _scheduler.Observer is Narrator or MachineNarrator
                ? DatabaseCalls.Shorten(command.CommandText)
                : "";
        }
        else if (use.Kind == UseKind.Atomic || use.Parts is not null)
        {
            me.Addressed = owner;
        }
        else if (use.Kind is UseKind.MemoryRead or UseKind.MemoryWrite)
        {
            // An address most likely leads into the object from which the thread has last taken one.
            owner ??= me.Addressed;
        }

        if (_plan.HasMachines && use is { IsOwn: true, Kind: UseKind.Read or UseKind.Write })
        {
            // The static fields of two processes are different memory.
            owner ??= StaticFields.Current;
        }

        if (_plan.OnLimit is { } onLimit && SimulationLimits.Of(use) is { } limit)
        {
            onLimit(limit);
        }

        _scheduler.NoteReadyWork();
        _stop?.BreakIfDue();
        Count(me, use);
        _races.Check(owner, use);
        if (_plan.OnPreemptible is { } onPreemptible && CouldOthersRun)
        {
            onPreemptible(use);
        }

        if (Pauses(use))
        {
            Pause(me, owner, use, what);
        }

        _scheduler.Observer?.Using(owner, use, what);
        if (use.IsExact)
        {
            _scheduler.Footprints.Touch(owner, use.What, use.MayWrite);
        }
    }

    private bool Pauses(SharedUse use) =>
        (use.Kind == UseKind.Call ? _plan.Calls : _plan.Fields)
            ? !(_plan.Locks && use.IsLock)
                && _chance.Switches(use.Kind == UseKind.Call ? Chance.CallSite : Chance.FieldSite)
            : _plan.Focus is { Count: > 0 } focus && use.IsIn(focus) && _spins < MaxSpins
                && (CouldOthersRun || _scheduler.LongPauses.WaitsForTimer())
                && _scheduler.Scheduler.Choices.Next(ChoiceKind.Step, use.Site, 2) == 1;

    private void Pause(ControlledThread me, object? owner, SharedUse use, string what)
    {
        var stopped = _races.Stop(owner, use, _scheduler.Scheduler.Current?.Process);
        var (touched, part) = use.IsExact ? (owner, use.What) : (null, "");
        var time =
            MayTakeTime ? _scheduler.Scheduler.Choices.Next(ChoiceKind.Fault, TimeSite, MaxPaused - _paused + 1) : 0;
        if (time > 0 && _scheduler.Clocks.AllowsStalls)
        {
            _paused += time;
            _scheduler.Scheduler.StandStill(TimeSpan.FromMilliseconds(time));
        }

        _scheduler.Observer?.Pausing(use);

        // A preemption doesn't end a step of the user's code.
        _scheduler.Machines?.HasRunOwnCode = false;
        _scheduler.Yield(
            me,
            $"{what} is {use.Verb} in {use.Location}",
            lane => _scheduler.Footprints.Before(lane, touched, part, use.MayWrite));
        _races.Remove(stopped);
        _scheduler.Machines?.HasRunOwnCode = true;
    }

    private void Count(ControlledThread me, SharedUse use)
    {
        if (use.IsOpaque || use.Member == LibraryCalls.MoveNext)
        {
            return;
        }

        var isLibraryCall = use.Member.Length > 0 && !use.IsOfConcurrentCollection;
        var polls = use.Kind is UseKind.Call or UseKind.AtomicRead && !isLibraryCall;
        _lastOwnUse = use.IsOwn || _lastOwnUse is not { IsOwn: true } ? use : _lastOwnUse;
        Count(me, polls && use == _lastPoll ? UsesPerPoll : 1);
        _lastPoll = polls ? use : _lastPoll;
    }

    private void Count(ControlledThread me, int uses)
    {
        var step = _scheduler.Scheduler.Steps;
        (_uses, _accesses) = step == _step ? (_uses + uses, _accesses + 1) : (uses, 1);
        _step = step;
        if (_uses < UsesPerSpin)
        {
            return;
        }

        var accesses = _accesses;
        (_uses, _accesses) = (0, 0);
        _spins++;
        if (ScenarioCall.Current is { } call
            && call.CountLoop(accesses, _scheduler.IsAlone, _lastOwnUse?.Location ?? "code without source lines"))
        {
            _scheduler.WaitForProgress(me, call);
        }
        else
        {
            _scheduler.Spin(me);
        }
    }

    private void Report(DataRace race)
    {
        _plan.Sites?.AddRace(race);
        if (_plan.IsFailure?.Invoke(race) == true)
        {
            _scheduler.Fail(new DataRaceException(race));
        }
    }
}
