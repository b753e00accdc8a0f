using System.Diagnostics;
using System.Reflection;
using System.Runtime.CompilerServices;
using Vigil.Sim.Control;
using Vigil.Sim.Engine;
using Vigil.Sim.RaceFinder;

namespace Vigil.Sim.Concurrency;

/// <summary>Runs one generated scenario in each execution of a searched test.</summary>
/// <param name="control">Controls the execution.</param>
/// <param name="specification">The declaration.</param>
/// <param name="variant">The <see cref="GeneratedInput.Variant"/>.</param>
internal sealed class SimulatedHost(ScenarioControl control, Specification specification, ScenarioVariant variant)
    : IScenarioHost
{
    /// <summary>The seed of the calls' random values.</summary>
    private readonly ulong _seed = control.NextSeed();

    /// <inheritdoc/>
    public bool IsOver => control.IsOver;

    /// <inheritdoc/>
    public bool PreemptsEnumerations => variant == ScenarioVariant.PreemptedEnumerations;

    /// <inheritdoc/>
    public int Steps => control.Steps;

    /// <summary>A test can say that its model or its invariant doesn't expect time to pass.</summary>
    private bool HasTimeSteps => variant == ScenarioVariant.TimeSteps
        && (specification.IsOwnModel || !specification.Allowed.HasFlag(Differences.Time));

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
            var host = new SimulatedHost(control, specification, input.Variant);
            var scenario = input.ShrinkSteps.Aggregate(
                host.Generate(input),
                static (larger, candidate) => larger.Simpler().ElementAtOrDefault(candidate) ?? larger);
            var check = new ScenarioCheck(specification, scenario, host);
            input.CountCandidates = () => scenario.Simpler().Count();
            input.Describe = check.Describe;

            // This leaves the synchronization context of the test framework.
            await Task.Run(check.RunAsync);
            input.Outcome = check.Outcome;
            foreach (var call in check.EndedCalls)
            {
                control.RecordCall(call);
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
    public object Create(Func<object> factory)
    {
        if (specification.Invariant is null)
        {
            control.BeginSteadyRun();
        }

        ScenarioCall.Enter(new ScenarioCall(_seed) { IsFactory = true });
        try
        {
            return factory();
        }
        finally
        {
            ScenarioCall.Enter(null);
        }
    }

    /// <inheritdoc/>
    public ScenarioCall? Enter(int index)
    {
        var call = new ScenarioCall(StepId.Mix(_seed, (ulong)index + 1));
        ScenarioCall.Enter(call);
        return call;
    }

    /// <inheritdoc/>
    public TimeSpan PassTime(TimeSpan? earlier, TimeSpan withoutTimer)
    {
        var time = earlier ?? control.ChooseTimeStep(withoutTimer);
        control.PassTime(time);
        return time;
    }

    /// <inheritdoc/>
    public void PreemptEnumeration() => control.PreemptEnumeration();

    /// <inheritdoc/>
    public T Atomically<T>(Func<T> read)
    {
        var wasSequential = control.IsSequential;
        control.IsSequential = true;
        try
        {
            return read();
        }
        finally
        {
            control.IsSequential = wasSequential;
        }
    }

    private Scenario Generate(GeneratedInput input)
    {
        var generated = input is { PairScenario: { } number, Pairs.Count: > 0 }
            ? Scenario.GeneratePair(specification, number, input.Seed)
            : Scenario.Generate(specification, input.Seed);
        var mutated = input.Mutations.Aggregate(
            generated, (scenario, mutation) => ScenarioMutator.Mutate(specification, scenario, mutation));
        return HasTimeSteps ? new ScenarioMutator(input.Seed).AddTimeSteps(mutated) : mutated;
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
