using Vigil.Sim.Engine;

namespace Vigil.Sim.RaceFinder;

/// <summary>Gives a test that generates concurrent calls control over its execution.</summary>
/// <remarks>Called by the test's own threads.</remarks>
internal sealed class ScenarioControl(ThreadScheduler threads, Chance chance, ExecutionPlan plan)
{
    /// <summary>Describes the pause of <see cref="PreemptEnumeration"/> in the trace.</summary>
    public const string NextItem = "the next item of the returned sequence is read";

    /// <summary>The preemption site before an item of a returned sequence.</summary>
    public static readonly SharedUse ItemAccess =
        new(nameof(ItemAccess), "the next item", UseKind.Read, "a returned sequence") { Owner = CodeOwner.Project };

    /// <summary>A later timer is not waited for.</summary>
    private static readonly TimeSpan MaxTimeStep = TimeSpan.FromDays(1);

    private bool _isChecking;

    /// <summary>Whether a timer was set before the check began. It could be the timeout of the whole test.</summary>
    private bool _hasOuterTimer;

    /// <summary>The generated inputs of the execution.</summary>
    public GeneratedInputs Inputs { get; } = new(threads.Scheduler.Choices, plan);

    /// <summary>While true, work runs in a fixed order and without preemption, and the trace omits it.</summary>
    public bool IsSequential
    {
        get => threads.IsSequential;
        set => threads.Scheduler.Choices.IsSuspended = value;
    }

    /// <summary>Whether the execution has ended, and its threads are being unwound.</summary>
    public bool IsOver => threads.IsOver;

    /// <summary>The number of steps so far.</summary>
    public int Steps => threads.Scheduler.Steps;

    /// <summary>Begins a check in the sequential mode, and returns its generated input.</summary>
    public GeneratedInput BeginCheck()
    {
        if (plan.FootprintDetail == FootprintDetail.Code)
        {
            throw Reject("The test generates its scenarios, which --exhaust cannot enumerate. Omit the option.");
        }

        if (_isChecking)
        {
            throw new InvalidOperationException("Another check is running. Await each check before the next check.");
        }

        var input = Inputs.Next();
        _isChecking = IsSequential = true;
        _hasOuterTimer = threads.Scheduler.UntilNextTimer() is not null;
        return input;
    }

    /// <summary>Ends the current check.</summary>
    public void EndCheck()
    {
        _isChecking = IsSequential = false;
        threads.Clocks.EndSteadyRuns();
    }

    /// <inheritdoc cref="Chance.NextSeed"/>
    public ulong NextSeed() => chance.NextSeed();

    /// <inheritdoc cref="Clocks.BeginSteadyRun"/>
    public void BeginSteadyRun() => threads.Clocks.BeginSteadyRun();

    /// <summary>Returns the duration of a time step, which is the time until the next timer.</summary>
    /// <param name="withoutTimer">The time if no timer is set.</param>
    public TimeSpan ChooseTimeStep(TimeSpan withoutTimer) => _hasOuterTimer ? TimeSpan.Zero
        : threads.Scheduler.UntilNextTimer() is { } next && next <= MaxTimeStep ? next
        : withoutTimer;

    /// <summary>Advances the clocks. The callbacks of the due timers then run beside the other work.</summary>
    public void PassTime(TimeSpan time) => ControlledThread.RunInside(() => threads.Scheduler.Spend(time));

    /// <summary>Lets the search run other threads before the next item of a returned sequence is read.</summary>
    public void PreemptEnumeration()
    {
        if (IsSequential || ControlledThread.Current is not { } me || !threads.HasOthers)
        {
            return;
        }

        ControlledThread.RunInside(() =>
        {
            plan.OnPreemptible?.Invoke(ItemAccess);
            if (threads.Scheduler.Choices.Next(ChoiceKind.Step, ItemAccess.Site, 2) == 1)
            {
                threads.Yield(me, NextItem, lane => threads.Footprints.Before(lane));
            }
        });
    }

    /// <summary>Tells the search how a call ended.</summary>
    public void RecordCall(EndedCall call) => ControlledThread.RunInside(() => plan.OnCallEnded?.Invoke(call));

    /// <summary>Fails the execution with an exception that nothing awaits.</summary>
    public void Fail(Exception exception) => threads.Fail(exception);

    /// <inheritdoc cref="IdleWaits.WaitAsync"/>
    public Task WhenIdleAsync(Func<bool> waitsForTimers) => threads.Idle.WaitAsync(waitsForTimers);

    /// <summary>Names the current step in the trace, and the later steps in the same execution context.</summary>
    /// <param name="thread">The number of the logical thread.</param>
    /// <param name="action">Its text says what the thread does.</param>
    public void Announce(int thread, object action) =>
        ControlledThread.RunInside(() => threads.Observer?.Acting(thread, action));

    /// <summary>Ends the execution because of a limit of the search. Returns the exception to throw.</summary>
    public Exception Reject(string message)
    {
        var limit = new UncontrolledException(message);
        threads.Fail(limit);
        return limit;
    }
}
