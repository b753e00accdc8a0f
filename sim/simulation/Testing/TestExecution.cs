using System.Diagnostics;
using System.Globalization;
using Vigil.Sim.Engine.Choices;
using Vigil.Sim.Engine.Scheduling;
using Vigil.Sim.Testing.Hosting;

namespace Vigil.Sim.Testing;

/// <summary>One execution of a test.</summary>
internal sealed class TestExecution
{
    /// <summary>The name of the test's own process, and of its first task.</summary>
    public const string Name = "test";

    private readonly TaskCompletionSource _over = new();
    private readonly WatchingChooser _chooser;
    private readonly ChoiceStream _choices;
    private readonly Scheduler _scheduler;
    private readonly SimWorld _world;
    private readonly Findings _findings = new();
    private Broken? _broken;

    private TestExecution(IChooser chooser, TestBounds bounds, TraceRecorder? trace)
    {
        _chooser = new WatchingChooser(chooser, AfterStep);
        _choices = new ChoiceStream(_chooser);
        _scheduler = new Scheduler(_choices) { StepsAtOneTimeMax = bounds.StepsAtOneTimeMax };
        _world = new SimWorld(_scheduler, Name, bounds.Link, trace, Break);
        Scheduler.Threads?.OnTrace = trace is null ? null : trace.Add;
    }

    /// <summary>Runs a test once.</summary>
    /// <param name="test">The test.</param>
    /// <param name="chooser">Makes the choices.</param>
    /// <param name="bounds">The behavior of the network, and the limits on steps.</param>
    /// <param name="trace">Records the trace; null for no recording.</param>
    /// <param name="settles">
    /// True to run a garbage collection at the end if anything was thrown. It finds tasks whose exceptions can no
    /// longer be observed, while everything that the execution can still reach is kept alive.
    /// </param>
    /// <param name="seed">The seed, to report a step that does not end; null for a replay.</param>
    public static TestReport Run(
        Func<SimWorld, Task> test,
        IChooser chooser,
        TestBounds bounds,
        TraceRecorder? trace = null,
        bool settles = false,
        ulong? seed = null)
    {
        var execution = new TestExecution(chooser, bounds, trace);
        Watchdog.Watch(execution._scheduler, seed);
        execution._findings.Run(execution._scheduler, () => execution.Run(test, bounds.StepsMax));
        if (settles)
        {
            execution.Settle();
        }

        var broken = execution._broken;
        var lines = trace?.Lines(execution._world.Network) ?? [];
        if (trace is not null && broken is not null)
        {
            lines = [.. lines, TraceLine.OfBreak(execution._scheduler.Now, broken.Message)];
        }

        return new TestReport(
            broken,
            execution._choices.Made,
            execution._choices.Hash,
            execution._scheduler.Steps,
            execution._scheduler.Now,
            execution._chooser.Divergence,
            lines)
        {
            Findings = execution._findings,
            Marks = execution._world.Marks,
            Class = execution._scheduler.Causality.Class,
        };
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

    private void Run(Func<SimWorld, Task> test, int stepsMax)
    {
        _ = _world.Test.Spawn(Name, () => RunToEndAsync(test));
        try
        {
            if (!_scheduler.Run(_over.Task, stepsMax))
            {
                _findings.AwaitWoken(() => _scheduler.HasEscaped);
                var key = _scheduler.Steps >= stepsMax || _scheduler.IsTimeStuck ? Broken.StepLimit : Broken.Deadlock;
                Break(_findings.Escape ?? new Broken(key, DescribeNoEnd(stepsMax)));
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
        catch (Exception failure) when (failure is not ThreadInterruptedException)
        {
            // Nothing awaits a timer's callback, so its exceptions surface here; they would crash a real process.
            // Coyote ends an iteration by an interrupt, which must pass.
            var lane = _scheduler.Current;
            _world.Threw(lane?.Process.Name ?? Name, lane?.Name ?? "law", failure);
        }

        _choices.Note((ulong)_scheduler.Now.Ticks);
        _choices.Note((ulong)_scheduler.Steps);
    }

    private async Task RunToEndAsync(Func<SimWorld, Task> test)
    {
        try
        {
            await test(_world);
        }
        catch (OperationCanceledException canceled)
        {
            _world.Threw(Name, Name, canceled);
        }

        _over.TrySetResult();
    }

    /// <summary>Records the first failure and ends the execution: later failures may be mere consequences.</summary>
    private void Break(Broken broken)
    {
        _broken ??= broken;
        _over.TrySetResult();
    }

    private void AfterStep()
    {
        _findings.AfterStep();
        if (_findings.Escape is { } escape)
        {
            Break(escape);
        }

        if (_chooser.Divergence is not null)
        {
            _over.TrySetResult();
        }
        else if (_broken is null)
        {
            _world.CheckLaws();
        }
    }

    private string DescribeNoEnd(int stepsMax)
    {
        string[] running = [.. _world.Machines.Select(machine => machine.Describe()).Where(text => text.Length > 0)];
        var who = running.Length == 0 ? "nothing is running" : string.Join("; ", running);
        if (Scheduler.Threads is { } threads)
        {
            return string.Join("\n   ", threads.Waiting.Prepend(_scheduler.Steps < stepsMax && !_scheduler.IsTimeStuck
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
                    + $"{_scheduler.Now.TotalSeconds:0.###} s. The last step was of {_scheduler.DescribeStep()}. Time "
                    + $"advances only when all tasks wait: a loop that yields until something happens must await that, "
                    + $"or a delay. {who}.");
        }

        if (_scheduler.Steps >= stepsMax)
        {
            return string.Create(
                CultureInfo.InvariantCulture,
                $"The test did not end within {stepsMax} steps and {_scheduler.Now.TotalSeconds:0} s of virtual time: "
                    + $"{who}.");
        }

        var why = _findings.Woken is { } woken
            ? $"If they should not be waiting, code has left the simulation: {woken}"
            : "They wait for one another, or for something that never happens; no code left the simulation.";
        return $"The test is deadlocked: {who}. {why}";
    }
}
