using System.Diagnostics;
using System.Runtime.ExceptionServices;
using System.Runtime.InteropServices;
using Vigil.Seams;

namespace Vigil.Sim.Engine;

/// <summary>Runs tasks, messages and timers one step at a time, in the order that its choices determine.</summary>
/// <remarks>
/// Everything runs on the thread that calls <see cref="Run"/>. A step is atomic; after it, any enabled step may run
/// next. When no step is enabled, time jumps to the next timer; when there is no timer either, the run ends.
/// </remarks>
internal sealed class Scheduler(ChoiceStream choices)
{
    private readonly List<Step> _enabled = [];
    private readonly PriorityQueue<Later, (TimeSpan Due, long Order)> _timers = new();
    private long _sequence;
    private StepId _current;
    private int _made;
    private int _epoch;
    private long _timersSet;
    private int _lanes;
    private int _thread;
    private int _stepsBefore;
    private Step _step;
    private volatile bool _isAbandoned;

    /// <summary>
    /// Set on another thread: describes code that came back from the thread pool, where the scheduler had lost it.
    /// </summary>
    private volatile string? _escaped;

    /// <summary>Makes all decisions.</summary>
    public ChoiceStream Choices { get; } = choices;

    /// <summary>Records which steps had to come before which.</summary>
    public Causality Causality { get; } = new();

    /// <summary>The lane whose step is running; null between steps.</summary>
    public Lane? Current { get; private set; }

    /// <summary>The log that follows states for a report; null if no report needs them.</summary>
    internal MessageLog? StateLog { get; set; }

    /// <summary>Called after each step with its lane; null for no callback.</summary>
    internal Action<Lane>? OnStep { get; set; }

    /// <summary>Called before each step with its lane; null for no callback.</summary>
    internal Action<Lane>? OnBegin { get; set; }

    /// <summary>The ID of the current step, or of the last one.</summary>
    internal StepId CurrentStep => _current;

    /// <summary>The virtual time since the start of the execution.</summary>
    public TimeSpan Now { get; private set; }

    /// <summary>
    /// The maximum number of steps while time stands still; a run with more ends. Set before the run.
    /// </summary>
    public int StepsAtOneTimeMax { get; set; } = int.MaxValue;

    /// <summary>Called before a process is killed; null for no callback.</summary>
    public Action? OnKilling { get; set; }

    /// <summary>True when the run ended because time stood still for too many steps.</summary>
    public bool IsTimeStuck => StepsAtOneTime >= StepsAtOneTimeMax;

    /// <summary>The number of steps since time last advanced.</summary>
    internal int StepsAtOneTime => Steps - _stepsBefore;

    /// <summary>
    /// Describes the current or last step: its process, its lane and the method that it resumes. Can be called from
    /// any thread.
    /// </summary>
    public string DescribeStep()
    {
        var step = _step;
        var where = step.Name;
        var who = step.Lane is null ? "the beginning" : $"{step.Lane.Process.Name}, {step.Lane.Name}";
        return where.Length == 0 ? who : $"{who}, in {where}";
    }

    /// <summary>The number of lanes created so far.</summary>
    public int Lanes => _lanes;

    /// <summary>The number of steps taken so far.</summary>
    public int Steps { get; private set; }

    /// <summary>What the steps of the current run have allocated, up to the last step that has ended.</summary>
    internal long AllocatedBytes { get; private set; }

    /// <summary>The number of steps that were enabled so far; the next one has it as its sequence number.</summary>
    internal long Posted => _sequence;

    /// <summary>Whether any step is enabled, besides the one that is running.</summary>
    internal bool HasEnabled => _enabled.Count > 0;

    /// <summary>Whether any timer may be pending.</summary>
    internal bool HasTimers => _timers.Count > 0;

    /// <summary>Whether any timer may be due within some time.</summary>
    internal bool IsDueWithin(TimeSpan time) => _timers.TryPeek(out _, out var at) && at.Due <= Now + time;

    /// <summary>Starts a process.</summary>
    /// <param name="name">Its name.</param>
    /// <param name="drift">By how much its clock runs fast, as <see cref="SimClock.Drift"/>.</param>
    public SimProcess NewProcess(string name, int drift = 0) => new(this, name, drift);

    /// <summary>
    /// Runs steps until <paramref name="end"/> is completed, nothing more can happen, or the step limit is reached.
    /// </summary>
    /// <param name="end">The task to wait for.</param>
    /// <param name="maxSteps">The step limit, counted from the creation of the scheduler.</param>
    /// <returns>True when <paramref name="end"/> was completed.</returns>
    public bool Run(Task end, int maxSteps)
    {
        if (Threads is { } threads)
        {
            return threads.Run(this, end, maxSteps);
        }

        var outside = SynchronizationContext.Current;
        var allocatedBefore = GC.GetAllocatedBytesForCurrentThread();
        _thread = Environment.CurrentManagedThreadId;
        try
        {
            while (!_isAbandoned && CanStep(end, maxSteps))
            {
                Begin();
                RunChosen();
                CheckThread();
                AllocatedBytes = GC.GetAllocatedBytesForCurrentThread() - allocatedBefore;
            }

            CheckThread();
        }
        finally
        {
            SynchronizationContext.SetSynchronizationContext(outside);
        }

        return end.IsCompleted;
    }

    /// <summary>Ends <see cref="Run"/> after the current step. Can be called from any thread.</summary>
    internal void Abandon() => _isAbandoned = true;

    /// <summary>The steps among which the next one is chosen, the longest enabled first.</summary>
    internal ReadOnlySpan<Step> Candidates =>
        CollectionsMarshal.AsSpan(_enabled)[..(Choices.IsFrozen ? Math.Min(1, _enabled.Count) : _enabled.Count)];

    /// <summary>Advances time until a step is enabled; false when the run is over.</summary>
    internal bool CanStep(Task end, int maxSteps) =>
        !end.IsCompleted && Steps - ExtraSteps < maxSteps && !IsTimeStuck && (_enabled.Count > 0 || Advance());

    /// <summary>The steps that the limit doesn't count, because Vigil has generated the work.</summary>
    internal int ExtraSteps { get; set; }

    /// <summary>
    /// Runs the steps when the code has threads of its own and may block; null when all steps run on the thread that
    /// calls <see cref="Run"/>. Applies to the whole process, and is set before its first execution.
    /// </summary>
    internal static IThreads? Threads { get; set; }

    /// <summary>The step that was chosen last.</summary>
    internal ref readonly Step Chosen => ref _step;

    /// <summary>Chooses one of the enabled steps, and begins it.</summary>
    internal void Begin()
    {
        var place = Choices.NextStep(CollectionsMarshal.AsSpan(_enabled));
        var step = _enabled[place];
        _step = step;
        _enabled.RemoveAt(place);
        Steps++;
        (_current, _made, Current) = (step.Id, 0, step.Lane);
        Causality.Begin(step.Id, step.Footprint, step.Lane.Resource);
        OnBegin?.Invoke(step.Lane);
    }

    /// <summary>Whether the code of a step is running, as opposed to a callback before or after it.</summary>
    internal bool IsRunningStep { get; set; }

    /// <summary>The exception of a step that ran within the current step; null if there is none.</summary>
    internal ExceptionDispatchInfo? Thrown { get; set; }

    /// <summary>The step that was enabled last.</summary>
    internal Step LastEnabled => _enabled[^1];

    /// <summary>Runs the step that was begun, and ends it.</summary>
    internal void RunChosen()
    {
        SynchronizationContext.SetSynchronizationContext(_step.Lane);
        IsRunningStep = true;
        var step = _step;
        step.Run();
        Thrown?.Throw();
        End();
    }

    /// <summary>Ends the current step.</summary>
    internal void End()
    {
        IsRunningStep = false;
        Causality.End();
        Choices.Taken(_step, Causality.Touched);
        OnStep?.Invoke(_step.Lane);
        Current = null;
    }

    /// <summary>Evaluates a condition at the end of a step, as code of another process.</summary>
    internal bool EvaluateIn(SimProcess process, Func<bool> condition)
    {
        (var lane, Current) = (Current, process.TimerLane);
        try
        {
            return condition();
        }
        finally
        {
            Current = lane;
        }
    }

    /// <summary>Called at the end of the execution: tells the chooser which enabled steps will never run.</summary>
    internal void Leave() => _enabled.ForEach(Choices.Left);

    /// <summary>
    /// Advances time without running any step. Steps that become due meanwhile are enabled, in addition to those that
    /// already were.
    /// </summary>
    internal void StandStill(TimeSpan time)
    {
        var end = Now + time;
        while (_timers.TryPeek(out _, out var at) && at.Due <= end)
        {
            GoToNextTimer();
        }

        Now = end;
    }

    /// <summary>Advances time by the duration of the steps so far, which no longer count as simultaneous.</summary>
    internal void Spend(TimeSpan time)
    {
        StandStill(time);
        _stepsBefore = Steps;
    }

    /// <summary>The time until the next timer is due; null if no timer is set.</summary>
    internal TimeSpan? UntilNextTimer()
    {
        while (_timers.TryPeek(out var entry, out var at))
        {
            if (entry.IsSet)
            {
                return at.Due - Now;
            }

            _timers.Dequeue();
        }

        return null;
    }

    /// <summary>Between two steps, advances time until another step is enabled; false if no timer is left.</summary>
    internal bool LetTimePass() => Advance();

    /// <summary>Whether all enabled steps match.</summary>
    internal bool AllEnabled(Predicate<Step> match) => _enabled.TrueForAll(match);

    /// <summary>True when code has come back from another thread.</summary>
    internal bool HasEscaped => _escaped is not null;

    private void CheckThread() => Invariant.Holds(_escaped is null, $"{_escaped}");

    /// <summary>Records that the current step touches an object that steps of other lanes touch too.</summary>
    internal void Touch(int shared, bool writes)
    {
        if (Current is not null)
        {
            Causality.Touch(new Footprint(shared, writes));
        }
    }

    internal Lane NewLane(SimProcess process, string name, int shared) =>
        new(this, process, name, _lanes++, shared, Current);

    /// <summary>The ID of the next step that the current one enables, and the ID of the current one.</summary>
    internal (StepId Id, StepId Cause) NextId() => (_current.Then(_made++), _current);

    internal void Post(Lane lane, SendOrPostCallback callback, object? state, Footprint footprint) =>
        Post(lane, callback, state, footprint, NextId());

    internal void Post(
        Lane lane,
        SendOrPostCallback callback,
        object? state,
        Footprint footprint,
        (StepId Id, StepId Cause) name)
    {
        if (_thread != 0 && _thread != Environment.CurrentManagedThreadId)
        {
            var trail = CodeNames.Trail(new StackTrace(fNeedFileInfo: false));
            var back = CodeNames.OfContinuation(state);
            _escaped = $"Code of {lane} ran outside the scheduler's thread"
                + (trail.Length > 0 ? $": {trail} resumed there" : "")
                + (back.Length > 0 ? $", before it returned to {back}." : ".");
            return;
        }

        if (lane.Process.IsAlive)
        {
            var step = new Step(lane, callback, state, _sequence++, name.Id, name.Cause, _epoch, footprint);
            if (lane.Process.StepTime > TimeSpan.Zero || lane.StallsUntil > Now)
            {
                Delay(step);
            }
            else if (!lane.Process.Parks(step))
            {
                _enabled.Add(step);
            }
        }
    }

    /// <summary>Holds the steps of a lane back for some time, while the rest of its process goes on.</summary>
    internal void Stall(Lane lane, TimeSpan time)
    {
        lane.StallsUntil = Now + time > lane.StallsUntil ? Now + time : lane.StallsUntil;
        _enabled.FindAll(step => step.Lane == lane).ForEach(Delay);
        _enabled.RemoveAll(step => step.Lane == lane);
    }

    internal void SetTimer(SimTimer timer, TimeSpan after)
    {
        Invariant.Holds(after >= TimeSpan.Zero, "A timer must not be due in the past.");
        _timers.Enqueue(new Later(timer, timer.Setting, null), (Now + after, _timersSet++));
    }

    /// <summary>The number of pending timers of a process.</summary>
    internal int CountTimers(SimProcess process) =>
        _timers.UnorderedItems.Count(item => item.Element is { IsSet: true, Timer: { } timer }
            && timer.Lane.Process == process);

    /// <summary>Enables a step that was held back.</summary>
    internal void Enable(Step step) => _enabled.Add(step.Later(_sequence++, _epoch));

    /// <summary>Removes the enabled steps of a process, and returns them in order.</summary>
    internal List<Step> TakeOut(SimProcess process) => TakeOut(step => step.Lane.Process == process);

    /// <summary>Removes the enabled steps that match, and returns them in order.</summary>
    internal List<Step> TakeOut(Predicate<Step> match)
    {
        var steps = _enabled.FindAll(match);
        _enabled.RemoveAll(match);
        return steps;
    }

    /// <summary>Whether the step that was posted with this object is enabled.</summary>
    internal bool Has(object state) => _enabled.Exists(step => step.State == state);

    /// <summary>Removes the enabled step that was posted with this object; false when there is none.</summary>
    internal bool TryTake(object state)
    {
        var place = _enabled.FindIndex(step => step.State == state);
        if (place >= 0)
        {
            Choices.Left(_enabled[place]);
            _enabled.RemoveAt(place);
        }

        return place >= 0;
    }

    internal void Drop(SimProcess process) => _enabled.RemoveAll(step => step.Lane.Process == process);

    private void Delay(Step step)
    {
        var due = Now + step.Lane.Process.StepTime;
        _timers.Enqueue(
            new Later(null, 0, new Delayed(step)),
            (due > step.Lane.StallsUntil ? due : step.Lane.StallsUntil, _timersSet++));
    }

    /// <summary>
    /// Advances time until another step is enabled, and enables everything that is due then; false when no timer is
    /// left.
    /// </summary>
    private bool Advance()
    {
        var before = _enabled.Count;
        while (_timers.TryPeek(out _, out var at) && (_enabled.Count == before || at.Due == Now))
        {
            GoToNextTimer();
        }

        return _enabled.Count > before;
    }

    private void GoToNextTimer()
    {
        if (!_timers.TryDequeue(out var entry, out var at) || !entry.IsSet)
        {
            return;
        }

        Now = at.Due;
        _stepsBefore = Steps;
        _epoch += _enabled.Count == 0 ? 1 : 0;
        if (entry.Timer is { } timer)
        {
            timer.BecomeDue();
        }
        else if (entry.Delayed is { Step: var step } && !step.Lane.Process.Parks(step))
        {
            Enable(step);
        }
    }

    /// <summary>
    /// A step of a slow process or a stalled lane. It is a separate object so that the entries for timers, of which
    /// there are many, stay small.
    /// </summary>
    private sealed record Delayed(Step Step);

    /// <summary>An entry of the timer queue: a timer, or a step of a slow process.</summary>
    private readonly record struct Later(SimTimer? Timer, int Setting, Delayed? Delayed)
    {
        /// <summary>False when the timer was changed or stopped, or when its process has ended.</summary>
        public bool IsSet => Timer is null
            ? Delayed?.Step.Lane.Process.IsAlive == true
            : Timer.Setting == Setting && Timer.Lane.Process.IsAlive;
    }
}
