using System.Diagnostics;
using System.Reflection;
using System.Runtime.CompilerServices;
using Vigil.Sim.Control;
using Vigil.Sim.Control.Tests;
using Vigil.Sim.Engine.Scheduling;

namespace Vigil.Sim.Concurrency;

/// <summary>Runs one generated scenario in each execution of a searched test.</summary>
internal sealed class SimulatedHost(ScenarioControl control) : IScenarioHost
{
    /// <inheritdoc/>
    public bool IsOver => control.IsOver;

    /// <summary>Checks the scenario of the current execution. Outside a search, searches the calling test.</summary>
    public static async Task CheckAsync(Specification specification, string test)
    {
        if (ControlledThreads.Scenario is not { } control)
        {
            await SearchAsync(specification.DeclaringType, test);
            return;
        }

        var input = control.BeginCheck();
        try
        {
            input.Pairs = Scenario.Pairs(specification)
                .ConvertAll(static pair => (pair.First.Source, pair.Second.Source));
            var generated = input is { PairScenario: { } number, Pairs.Count: > 0 }
                ? Scenario.GeneratePair(specification, number, input.Seed)
                : Scenario.Generate(specification, input.Seed);
            var scenario = input.ShrinkSteps.Aggregate(
                generated,
                static (larger, candidate) => larger.Simpler().ElementAtOrDefault(candidate) ?? larger);
            var check = new ScenarioCheck(specification, scenario, new SimulatedHost(control));
            input.CountCandidates = () => scenario.Simpler().Count();
            input.Describe = check.Describe;

            // This leaves the synchronization context of the test framework.
            await Task.Run(check.RunAsync);
            foreach (var entry in check.EndedCalls)
            {
                control.RecordCall(new EndedCall(
                    entry.Call.Operation.Source,
                    entry.Result.Exception?.GetType().Name,
                    specification.Invariant is null ? entry.Result.OpaqueType : null));
            }
        }
        catch (TooManyOrdersException limit)
        {
            throw control.Reject(limit.Message);
        }
        finally
        {
            control.EndCheck();
            input.Describe = control.IsOver ? input.Describe : static () => "";
        }
    }

    /// <inheritdoc/>
    public void Start(Func<Task> work) => ThreadPool.QueueUserWorkItem(work => _ = ObserveAsync(work), work, false);

    /// <inheritdoc/>
    public Task RunAsync(Func<Task> work, Func<bool> isPending)
    {
        Start(work);
        return control.WhenIdleAsync(isPending);
    }

    /// <inheritdoc/>
    public async Task RunParallelAsync(IReadOnlyList<Func<Task>> threads, Func<bool> isPending)
    {
        foreach (var thread in threads)
        {
            Start(thread);
        }

        control.IsSequential = false;
        await control.WhenIdleAsync(isPending);
        control.IsSequential = true;
    }

    /// <inheritdoc/>
    public async ValueTask BetweenCallsAsync() => await Task.Yield();

    /// <inheritdoc/>
    public void Announce(HistoryEntry entry) => control.Announce(entry.Thread, entry);

    /// <inheritdoc/>
    /// <remarks>The thread is not preempted, so the value is captured as it was returned.</remarks>
    public CallResult Capture(object? value)
    {
        var wasSequential = control.IsSequential;
        control.IsSequential = true;
        try
        {
            return CallResult.Of(value);
        }
        finally
        {
            control.IsSequential = wasSequential;
        }
    }

    private async Task ObserveAsync(Func<Task> work)
    {
        try
        {
            await work();
        }
        catch (Exception exception) when (!IsOver)
        {
            control.Fail(exception);
        }
    }

    private static bool IsTest(MethodBase? method) =>
        method is { DeclaringType: not null } && !TestFrameworks.Contain(method.Module.ScopeName)
        && method.CustomAttributes.Any(static its => TestFrameworks.Contain(its.AttributeType.Module.ScopeName));

    private static async Task SearchAsync(Type? type, string test)
    {
        // After an await, the test is no longer on the stack. It is then usually the direct caller.
        if (new StackTrace().GetFrames().Select(static frame => frame.GetMethod()).FirstOrDefault(IsTest) is { } method)
        {
            (type, test) = (method.DeclaringType, method.Name);
        }

        while (type?.IsDefined(typeof(CompilerGeneratedAttribute), inherit: false) == true)
        {
            type = type.DeclaringType;
        }

        var outcome = type is null || CodeNames.IsOfFramework(type)
            ? null
            : await TestSearch.RunUnmarkedAsync(type, test);
        if (outcome is not { IsSearched: true })
        {
            throw new ControlledTestException(outcome?.Text
                ?? $"The test that runs the check in {test} cannot be identified. "
                + "Mark the test with [Simulated], or wrap the check in Schedules.CheckAsync.");
        }

        Console.WriteLine(outcome.Text);
    }
}
