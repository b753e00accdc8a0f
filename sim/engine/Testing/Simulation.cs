using System.Reflection;
using System.Runtime.CompilerServices;
using Vigil.Seams;
using Vigil.Sim.Engine;
using Vigil.Sim.Engine.Schedules;

namespace Vigil.Sim.Testing;

/// <summary>
/// Runs a service in fast mode, with a simulated scheduler, network and clock, and explores its interleavings.
/// </summary>
/// <remarks>
/// A test is a function that takes a <see cref="SimWorld"/>. It starts machines, waits for their work, and checks
/// properties. The function runs once for each execution, and the search makes every nondeterministic choice in it.
/// <para>
/// The methods of this class are synchronous and run each execution on one thread. You can make several calls
/// concurrently. If a step takes more real time than <see cref="SimulationOptions.StepTimeMax"/>, the search ends with
/// a failure and abandons the thread of that step.
/// </para>
/// </remarks>
public static class Simulation
{
    /// <summary>Runs executions until one fails or a limit is reached, and shrinks the failure.</summary>
    /// <param name="options">The strategy and limits of the search.</param>
    /// <param name="test">The test. It must create all its state each time it is called.</param>
    /// <exception cref="ArgumentException">
    /// The strategy is one of Coyote's. Use <c>CoyoteSimulation</c> for those strategies.
    /// </exception>
    public static SimulationResult Search(SimulationOptions options, Func<SimWorld, Task> test) =>
        Search(options, test, static tally => tally.RunAll());

    /// <summary>Searches by the executions that <paramref name="drive"/> runs.</summary>
    internal static SimulationResult Search(
        SimulationOptions options, Func<SimWorld, Task> test, Action<SearchTally> drive)
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(test);
        ArgumentOutOfRangeException.ThrowIfLessThan(options.Executions, 1, nameof(options));
        ArgumentOutOfRangeException.ThrowIfLessThan(options.Workers, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(options.Workers, ThreadWorkers.MaxCount);
        var tally = new SearchTally(options, test);
        SimulationResult? result = null;
        var hung = Watchdog.Run(new(options.StepTimeMax), () =>
        {
            drive(tally);
            result = tally.ToResult();
        });
        return hung is null
            ? result ?? throw Invariant.Unreachable("The search ended without a result.")
            : tally.ToResult(hung);
    }

    /// <summary>
    /// Explores the interleavings of a test, and throws an exception if the test fails. You can call this method from
    /// any test framework.
    /// </summary>
    /// <remarks>
    /// The exception message contains the trace, the seed, and the command that reproduces the failure. The schedule
    /// file and an HTML report of the failure are saved in the folder <c>failures</c> next to the test's binaries.
    /// <para>
    /// If the environment variable VIGIL_TEST_SCHEDULE names such a schedule file, the test replays the file before it
    /// searches. A schedule of another test is ignored. VIGIL_TEST_SEED sets the first seed of the search.
    /// VIGIL_TEST_EXECUTIONS sets the number of executions and removes the time limit.
    /// </para>
    /// <para>
    /// For an FsCheck property, use <c>[SeededProperty]</c> from the package Vigil.Simulation.FsCheck. In any other
    /// FsCheck property, the schedule is neither shrunk nor saved, because it can't be replayed without its input. In
    /// both, each input gets its own seeds.
    /// </para>
    /// </remarks>
    /// <param name="test">The test. It must create all its state each time it is called.</param>
    /// <param name="options">The strategy and limits of the search, or <see langword="null"/> for the defaults.</param>
    /// <param name="name">
    /// The name of the calling method, which test filters use. The compiler supplies this value.
    /// </param>
    /// <returns>
    /// The result of the search, or <see langword="null"/> if a schedule was replayed and the test passed.
    /// </returns>
    /// <exception cref="SimulationFailedException">The test failed.</exception>
    /// <exception cref="ScheduleFormatException">VIGIL_TEST_SCHEDULE names a file that can't be replayed.</exception>
    /// <exception cref="InvalidOperationException">
    /// The test checked nothing, as <see cref="SimulationResult.Incomplete"/> describes.
    /// </exception>
    /// <exception cref="FormatException">VIGIL_TEST_SEED or VIGIL_TEST_EXECUTIONS is invalid.</exception>
    /// <example><c>[Fact] public void Nobody_waits_for_ever() => Simulation.Check(RunAsync);</c></example>
    public static SimulationResult? Check(
        Func<SimWorld, Task> test, SimulationOptions? options = null, [CallerMemberName] string name = "")
    {
        ArgumentNullException.ThrowIfNull(test);
        var result = Check(test, options ?? new SimulationOptions(), name, TestSettings.OfProcess());
        TestSettings.PrintWarnings(name, result?.Warnings + TestSettings.ListLeftOut(result?.LeftOut ?? []));
        return result;
    }

    /// <summary>Checks a test with the given settings instead of those of the process.</summary>
    /// <param name="test">The test.</param>
    /// <param name="options">The strategy and limits of the search.</param>
    /// <param name="name">The name of the test.</param>
    /// <param name="settings">The settings.</param>
    /// <param name="code">The user's method, if the test only wraps it.</param>
    internal static SimulationResult? Check(
        Func<SimWorld, Task> test,
        SimulationOptions options,
        string name,
        TestSettings settings,
        MethodInfo? code = null)
    {
        if (PropertyContext.Check is { } checkInSeededProperty)
        {
            return checkInSeededProperty(test, options);
        }

        code ??= test.Method;
        test = AssertionScope.Isolate(test);
        var hasUnseededInput = PropertyContext.IsCalledByFsCheck(name);
        SimulationResult? result = null;
        var recorded = settings.Load(name);
        var found = recorded is null ? null : Replay(recorded, test).Failure;

        // A wrong fix can pass with the schedule, so the search follows.
        if (found is null)
        {
            options = options with { Seed = settings.ReadSeed() ?? options.Seed };
            if (settings.ReadExecutions() is { } count)
            {
                options = options with { Executions = count, Time = null };
            }

            result = hasUnseededInput
                ? SearchInput(options, test, InputSeeds.Of(code, name))
                : Search(options with { Describe = SaveAndShrink }, test);
            found = result.Failure;
        }

        if (found is not { } failure)
        {
            // One input of a property can check nothing, although the other inputs do.
            var gap = hasUnseededInput ? result?.Faults.SituationTotals.Shortfall : result?.Incomplete;
            return gap is not null ? throw new InvalidOperationException(FaultTally.Unchecked(gap))
                : result is null || recorded is not null ? null
                : result with { Warnings = settings.Warn(name, [.. result.Faults.Advice.All.Keys]) };
        }

        failure = (failure with { Schedule = failure.Schedule with { Test = name } }).Then("Reading the test", one =>
        {
            var calls = UnsimulatedCalls.Find(code).FindAll(call => call.IsClock || !one.IsDeterministic);
            return one with { UnsimulatedCalls = calls };
        });

        // FsCheck reports the last input that fails, so the page that remains belongs to the reported input.
        throw new SimulationFailedException(hasUnseededInput
            ? (failure with { HasUnseededInput = true })
                .Then("Writing the page", one => one with { PagePath = settings.SaveLatestPage(name, one.ToPage()) })
            : settings.Save(failure, PasteSeed(failure)));

        SimulationFailure SaveAndShrink(TestReport report, ulong seed, int execution)
        {
            var unshrunk = TestFailures.Unshrunk(report, seed, options, execution);
            settings.SaveUnshrunk(unshrunk.Schedule with { Test = name }, PasteSeed(unshrunk));
            return TestFailures.Shrink(report, seed, options, test, execution);
        }

        // A schedule that was replayed does not tell where its search began.
        string? PasteSeed(SimulationFailure one) =>
            one.FollowsFromSeed ? settings.PasteSeed(one.Seed, name)
            : one.Execution > 0 ? settings.PasteSeed(options.Seed, name, one.Execution)
            : null;
    }

    /// <summary>Searches one input of an ordinary FsCheck property.</summary>
    private static SimulationResult SearchInput(SimulationOptions options, Func<SimWorld, Task> test, InputSeeds seeds)
    {
        var distance = seeds.Take(Math.Max(0, options.Executions));
        var result = Search(options with { Seed = unchecked(options.Seed + distance), ShrinkExecutionsMax = 0 }, test);
        if (result.Failure is not null)
        {
            seeds.Keep(distance);
        }

        return result;
    }

    /// <summary>Runs the single execution that a seed determines. A failure is not shrunk.</summary>
    /// <param name="seed">The seed that a failure reports.</param>
    /// <param name="options">The options of the search that found the failure.</param>
    /// <param name="test">The test.</param>
    /// <exception cref="ArgumentException">
    /// The strategy learns from earlier executions, so the seed alone does not determine the execution. Replay the
    /// schedule instead.
    /// </exception>
    public static SimulationResult Run(ulong seed, SimulationOptions options, Func<SimWorld, Task> test)
    {
        ArgumentNullException.ThrowIfNull(options);
        return Searches.IsIndependent(options.Strategy)
            ? Search(options with { Seed = seed, Executions = 1, ShrinkExecutionsMax = 0 }, test)
            : throw new ArgumentException(
                $"An execution of {options.Strategy} can't be reproduced from its seed alone; replay its schedule.",
                nameof(options));
    }

    /// <summary>Replays a recorded schedule.</summary>
    /// <remarks>
    /// If the service has changed so that the schedule does not fit, this method searches up to 2,000 similar and
    /// random executions for the same failure.
    /// </remarks>
    /// <param name="schedule">A recorded schedule, such as <see cref="SimulationFailure.Schedule"/>.</param>
    /// <param name="test">The test.</param>
    public static SimulationReplay Replay(SimulationSchedule schedule, Func<SimWorld, Task> test)
    {
        ArgumentNullException.ThrowIfNull(schedule);
        ArgumentNullException.ThrowIfNull(test);
        SimulationReplay? replay = null;
        var hung = Watchdog.Run(ExecutionLimits.Default, () => replay = TestFailures.Replay(schedule, test));
        return hung is null
            ? replay ?? throw Invariant.Unreachable("The search ended without a result.")
            : new SimulationReplay(
                IsExact: true,
                Divergence: null,
                schedule.Hash,
                TestFailures.Unfinished(schedule with { Choices = hung.Choices, Message = hung.Message }, 0));
    }
}
