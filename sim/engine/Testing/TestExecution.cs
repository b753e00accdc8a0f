using System.Diagnostics;
using System.Globalization;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Engine;

/// <summary>Drives one execution, of a user's test or of a sweep, until it ends or something breaks.</summary>
internal sealed class TestExecution
{
    /// <summary>The name of the test's own process, and of its first task.</summary>
    public const string Name = "test";

    private readonly TaskCompletionSource _over = new();
    private readonly Scheduler _scheduler;
    private readonly int _maxSteps;
    private readonly Findings _findings;
    private readonly DivergenceChooser? _replay;
    private Broken? _broken;

    /// <summary>
    /// Prepares an execution whose caller sets up the world and judges it. A diverged replay throws, and unobserved
    /// exceptions are not looked for.
    /// </summary>
    /// <param name="choices">Makes the choices; some may have been made already.</param>
    /// <param name="bounds">The behavior of the network, and the limits on steps.</param>
    /// <param name="trace">Records the trace; null for no recording.</param>
    /// <param name="name">The name of the test's own process, and of its first task.</param>
    public TestExecution(ChoiceStream choices, TestBounds bounds, TraceRecorder? trace, string name)
        : this(choices, bounds, trace, name, replay: null)
    {
    }

    private TestExecution(
        ChoiceStream choices,
        TestBounds bounds,
        TraceRecorder? trace,
        string name,
        DivergenceChooser? replay,
        FaultAim? aim = null)
    {
        _replay = replay;
        _maxSteps = bounds.StepsMax;
        _findings = new Findings(tracksExceptions: replay is not null);
        _scheduler = new Scheduler(choices) { StepsAtOneTimeMax = bounds.StepsAtOneTimeMax };
        World = new SimWorld(_scheduler, name, bounds.Link, trace, Break) { Aim = aim, LongerWait = bounds.LongerWait };
        choices.OnTaken = AfterStep;
        Scheduler.Threads?.OnTrace = trace is null ? null : trace.Add;
    }

    /// <summary>The world in which the test runs.</summary>
    public SimWorld World { get; }

    private bool IsAtLimit => _scheduler.Steps - _scheduler.ExtraSteps >= _maxSteps || _scheduler.IsTimeStuck;

    /// <summary>Runs a test once.</summary>
    /// <param name="test">The test.</param>
    /// <param name="chooser">Makes the choices.</param>
    /// <param name="bounds">The behavior of the network, and the limits on steps.</param>
    /// <param name="trace">Records the trace; null for no recording.</param>
    /// <param name="settles">
    /// True to run a garbage collection before each kill and at the end, if anything was thrown. It finds tasks
    /// whose exceptions can no longer be observed, while everything that the execution can still reach is kept alive.
    /// </param>
    /// <param name="seed">The seed, to report a step that does not end; null for a replay.</param>
    /// <param name="aim">Where a fault is aimed; null to leave that to the chooser.</param>
    public static TestReport Run(
        Func<SimWorld, Task> test,
        IChooser chooser,
        TestBounds bounds,
        TraceRecorder? trace = null,
        bool settles = false,
        ulong? seed = null,
        FaultAim? aim = null)
    {
        var replay = new DivergenceChooser(chooser);
        var choices = new ChoiceStream(replay);
        var execution = new TestExecution(choices, bounds, trace, Name, replay, aim);
        execution._scheduler.OnKilling = settles ? execution._findings.BeforeKill : null;
        try
        {
            execution.Run(test, seed);
        }
        catch (RunawayException runaway)
        {
            // The step is still running, so nothing of its world may be read.
            var abandoned = new Broken(Broken.Runaway, runaway.Message);
            return new TestReport(abandoned, runaway.Choices, Hash: 0, Steps: 0, TimeSpan.Zero, Divergence: null, [])
            {
                Findings = new Findings(tracksExceptions: false),
                Marks = new(),
                Faults = new(),
            };
        }

        choices.Note((ulong)execution._scheduler.Now.Ticks);
        choices.Note((ulong)execution._scheduler.Steps);
        if (settles)
        {
            execution.Settle();
        }

        // Code that has left the simulation may still be running, and must not change the choices of the report.
        choices.Freeze();
        var broken = execution._broken;
        var hasEscaped = execution._findings.Escape is not null || execution._scheduler.HasEscaped;
        var lines = trace?.Rewrite(trace.Lines(execution.World.Network)) ?? [];
        if (trace is not null && broken is not null)
        {
            lines = [.. lines, TraceLine.OfBreak(execution._scheduler.Now, broken.Message)];
        }

        if (broken is not null || trace is not null)
        {
            var secrets = Secrets.OfProcess();
            lines = [.. lines.Select(secrets.Mask)];
            broken = broken is null
                ? null
                : broken with { Key = secrets.Mask(broken.Key), Message = secrets.Mask(broken.Message) };
        }

        return new TestReport(
            broken,
            broken is null ? choices.Made : choices.Made.CopySoFar(),
            choices.Hash,
            execution._scheduler.Steps,
            execution._scheduler.Now,
            replay.Divergence,
            lines)
        {
            Findings = execution._findings,
            HasStableSites = execution.World.HasStableSites,
            Marks = hasEscaped ? new() : execution.World.Marks,
            Faults = hasEscaped ? new() : execution.World.Tally,
            Processes = execution.World.Machines.CopySoFar().Sum(static machine => 1 + machine.Restarts),
            FailedAfterWait = execution.World.LastWait,
            Aiming = hasEscaped ? null : execution.World.Aiming?.Recorded,
            Class = execution._scheduler.Causality.Class,
        };
    }

    /// <summary>Runs the steps of a test.</summary>
    /// <param name="test">The test.</param>
    /// <param name="seed">The seed, to report a step that does not end; null for a replay.</param>
    /// <returns>The first failure; null when there is none.</returns>
    /// <exception cref="RunawayException">The execution exceeded its limits of real time or memory.</exception>
    public Broken? Run(Func<SimWorld, Task> test, ulong? seed)
    {
        Watchdog.Guard(
            () => _findings.Run(_scheduler, () => RunSteps(test, _maxSteps)), _scheduler.Choices, seed, _scheduler);
        return _broken;
    }

    private void Settle()
    {
        if (_broken is null && _findings.HasThrown)
        {
            Findings.Collect();
            _broken = _findings.UnobservedException;
            GC.KeepAlive(this);
        }
    }

    private void RunSteps(Func<SimWorld, Task> test, int maxSteps)
    {
        _ = World.Test.Spawn(World.Test.Name, () => RunToEndAsync(test));
        try
        {
            if (!_scheduler.Run(_over.Task, maxSteps))
            {
                _findings.AwaitWoken(() => _scheduler.HasEscaped);
                var key = IsAtLimit ? Broken.StepLimit : Broken.Deadlock;
                Break(_findings.Escape ?? new Broken(key, DescribeNoEnd(maxSteps)));
            }
        }
        catch (UnreachableException escaped) when (_scheduler.Current is null)
        {
            Break(new Broken(
                Broken.Escape,
                $"{escaped.Message} {_findings.Woken ?? Exit.Hint}"));
        }
        catch (UncontrolledException refused)
        {
            // Other failures may be mere consequences of this one.
            _broken = new Broken(Broken.Uncontrolled, refused.Message);
        }
        catch (Exception failure)
            when (failure is not (ReplayDivergedException or RedundantException))
        {
            // Nothing awaits a timer's callback, so its exceptions surface here; they would crash a real process.
            // The exceptions by which a search abandons an execution must pass.
            var lane = _scheduler.Current;
            World.Threw(lane?.Process.Name ?? Name, lane?.Name ?? Name, failure);
        }
    }

    private async Task RunToEndAsync(Func<SimWorld, Task> test)
    {
        try
        {
            await test(World);
        }
        catch (OperationCanceledException canceled)
        {
            World.Threw(Name, Name, canceled);
        }

        _over.TrySetResult();
    }

    /// <summary>Records the first failure and ends the execution: later failures may be mere consequences.</summary>
    private void Break(Broken broken)
    {
        World.Trace?.Messages.OnPlace?.Invoke(MessageLog.Failure);
        _broken ??= broken.Key == Broken.Escape && _replay is not null
            ? broken with { Message = $"{broken.Message} {World.OtherMode}" }
            : broken;
        _over.TrySetResult();
    }

    private void AfterStep()
    {
        _findings.AfterStep();
        if (_findings.Escape is { } escape)
        {
            Break(escape);
        }

        if (_replay is { HasEnded: true })
        {
            _over.TrySetResult();
        }
        else if (_broken is null)
        {
            World.CheckLaws();
        }
    }

    private string DescribeNoEnd(int maxSteps)
    {
        string[] running = [.. World.Machines.Select(machine => machine.Describe()).Where(text => text.Length > 0)];
        var who = running.Length == 0 ? "nothing is running" : string.Join("; ", running);
        if (Scheduler.Threads is { } threads)
        {
            return string.Join("\n   ", threads.Waiting.Prepend(!IsAtLimit
                ? "The test is deadlocked:"
                : string.Create(
                    CultureInfo.InvariantCulture,
                    $"The test did not end within {_scheduler.Steps} steps and {_scheduler.Now.TotalSeconds:0} s of "
                        + $"virtual time:")));
        }

        if (_scheduler.IsTimeStuck)
        {
            return string.Create(
                CultureInfo.InvariantCulture,
                $"Virtual time did not advance for {_scheduler.StepsAtOneTimeMax} steps, at "
                    + $"{_scheduler.Now.TotalSeconds:0.###} s. The last step was in {_scheduler.DescribeStep()}. Time "
                    + $"advances only when all tasks wait. "
                    + $"A loop that yields until an event occurs must await the event or a delay instead. {who}.");
        }

        if (IsAtLimit)
        {
            return string.Create(
                CultureInfo.InvariantCulture,
                $"The test did not end within {maxSteps} steps and {_scheduler.Now.TotalSeconds:0} s of virtual time: "
                    + $"{who}.");
        }

        var why = _findings.Woken is { } woken
            ? $"If these tasks should not be waiting, code has left the simulation: {woken}"
            : "These tasks wait for one another, or for something that never happens; no code left the simulation.";
        return $"The test is deadlocked: {who}. {why}";
    }
}
