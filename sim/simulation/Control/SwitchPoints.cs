using System.Diagnostics;
using Vigil.Sim.Control.Races;
using Vigil.Sim.Control.Reports;
using Vigil.Sim.Engine.Choices;

namespace Vigil.Sim.Control;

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

    /// <summary>The number of uses that a call of <c>Thread.SpinWait</c> counts as.</summary>
    private const int UsesPerSpinWait = 10_000;

    /// <summary>The number of uses that a thread-safe call or a volatile read counts as, if it is repeated.</summary>
    private const int UsesPerPoll = 50;

    /// <summary>
    /// After this many spins, threads are not paused at shared places any more: others may be spinning until they go
    /// on, which takes real time.
    /// </summary>
    private const int MaxSpins = 20;

    private readonly ThreadScheduler _scheduler;
    private readonly Chance _chance;
    private readonly ExecutionPlan _plan;
    private readonly SharingDetector? _sharing;
    private readonly DebuggerStop? _stop;
    private readonly RaceDetector _races;
    private SharedUse? _lastPoll;
    private int _paused;
    private long _frames;
    private int _spins;
    private int _step;
    private int _uses;

    /// <param name="scheduler">Passes the turn between threads.</param>
    /// <param name="chance">Decides at locks and fields.</param>
    /// <param name="plan">Where threads may switch.</param>
    /// <param name="sharing">Is told each use; null for none.</param>
    /// <param name="stop">Stops a debugger; null for none.</param>
    public SwitchPoints(
        ThreadScheduler scheduler, Chance chance, ExecutionPlan plan, SharingDetector? sharing, DebuggerStop? stop)
    {
        (_scheduler, _chance, _plan, _sharing, _stop) = (scheduler, chance, plan, sharing, stop);
        _races = new RaceDetector { OnRace = Report };
        TypeInitializers = new TypeInitializers(scheduler);
    }

    /// <summary>The running class constructors, in which threads don't switch.</summary>
    public TypeInitializers TypeInitializers { get; }

    /// <summary>Whether <see cref="BeforeLock"/> is needed.</summary>
    public bool AreAtLocks => _plan.Locks;

    private bool MayTakeTime => _plan.PausesTakeTime && _paused < MaxPaused;

    private bool CouldOthersRun => _scheduler.HasOthers
        || (MayTakeTime && _scheduler.Scheduler.IsDueWithin(TimeSpan.FromMilliseconds(MaxPaused - _paused)));

    /// <summary>Called before a thread enters a lock.</summary>
    public void BeforeLock(ControlledThread me, object monitor)
    {
        if (TypeInitializers.IsRunning(me) || _frames >= _plan.MaxFrames)
        {
            return;
        }

        var stack = new StackTrace(fNeedFileInfo: false);
        _frames += stack.FrameCount;
        if (!UserStack.EntersLockOfTest(stack))
        {
            return;
        }

        if (_chance.Switches(Chance.LockSite))
        {
            _scheduler.Yield(me, next: lane => _scheduler.Footprints.Before(lane, monitor));
        }

        _scheduler.Footprints.Enter(me, monitor);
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

        _stop?.BreakIfDue();
        var polls = use.Kind is UseKind.Call or UseKind.AtomicRead;
        Count(me, polls && use == _lastPoll ? UsesPerPoll : 1);
        _lastPoll = polls ? use : _lastPoll;
        _races.Check(owner, use);
        if (Pauses(use))
        {
            Pause(me, owner, use);
        }

        _sharing?.See(owner, use);
        if (use.Kind != UseKind.Call)
        {
            _scheduler.Footprints.Touch(owner, use.What, use.MayWrite);
        }
    }

    private bool Pauses(SharedUse use) =>
        (use.Kind == UseKind.Call ? _plan.Calls : _plan.Fields)
            ? !(_plan.Locks && use.Name == ThreadSafeCalls.Lock)
                && _chance.Switches(use.Kind == UseKind.Call ? Chance.CallSite : Chance.FieldSite)
            : _plan.Focus is { Count: > 0 } focus && use.IsIn(focus) && CouldOthersRun && _spins < MaxSpins
                && _scheduler.Scheduler.Choices.Next(ChoiceKind.Step, use.Site, 2) == 1;

    private void Pause(ControlledThread me, object? owner, SharedUse use)
    {
        var stopped = _races.Stop(owner, use);
        var part = use.Kind == UseKind.Call ? "" : use.What;
        var time =
            MayTakeTime ? _scheduler.Scheduler.Choices.Next(ChoiceKind.Fault, TimeSite, MaxPaused - _paused + 1) : 0;
        if (time > 0)
        {
            _paused += time;
            _scheduler.Scheduler.StandStill(TimeSpan.FromMilliseconds(time));
        }

        _scheduler.Yield(me, $"{use}", lane => _scheduler.Footprints.Before(lane, owner, part, use.MayWrite));
        _races.Remove(stopped);
    }

    private void Count(ControlledThread me, int uses)
    {
        var step = _scheduler.Scheduler.Steps;
        (_uses, _step) = (step == _step ? _uses + uses : uses, step);
        if (_uses >= UsesPerSpin)
        {
            _uses = 0;
            _spins++;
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
