using System.Runtime.CompilerServices;
using Vigil.Sim.Engine;
using Vigil.Sim.Engine.Schedules;

namespace Vigil.Sim.Testing;

/// <summary>Represents a search of every state that a system can reach by its declared actions.</summary>
/// <remarks>
/// The system is ordinary C# code. Its state is everything that its fields can reach, including suspended async
/// methods. The search also runs each continuation of an <see langword="await"/> and each timer in every order. The
/// code must follow the rules of fast mode, and must keep no state in static fields. Several threads run separate
/// instances of the system, so those must share nothing that changes. A <see cref="StateSearch"/> is immutable.
/// </remarks>
public abstract class StateSearch
{
    private protected StateSearch()
    {
    }

    /// <summary>Begins to declare the search of a system.</summary>
    /// <typeparam name="T">The system, which includes any state that the checks need.</typeparam>
    /// <param name="create">Creates the system in its initial state. The search calls it many times.</param>
    public static StateSearch<T> Of<T>(Func<T> create)
        where T : class
    {
        ArgumentNullException.ThrowIfNull(create);
        return Of(_ => create());
    }

    /// <summary>Begins to declare the search of a system that needs a clock, starts tasks, or writes a trace.</summary>
    /// <inheritdoc cref="Of{T}(Func{T})"/>
    public static StateSearch<T> Of<T>(Func<StateWorld, T> create)
        where T : class
    {
        ArgumentNullException.ThrowIfNull(create);
        return new StateSearch<T>(new Declarations<T>(create));
    }

    /// <summary>Visits every state, up to the first violation or limit.</summary>
    /// <param name="options">The limits, or <see langword="null"/> for the defaults.</param>
    public StateSearchResult Run(StateSearchOptions? options = null)
    {
        var space = CreateSpace();
        var result = space.Search(options ?? new StateSearchOptions());
        return result with { Failure = result.Counterexample is { } found ? Describe(found) : null };
    }

    /// <summary>Visits every state, and throws an exception unless all properties hold in all of them.</summary>
    /// <remarks>
    /// A violation is saved and reported as by <see cref="Simulation.Check(Func{SimWorld, Task}, SimulationOptions?,
    /// string)"/>. If the environment variable VIGIL_TEST_SCHEDULE names the saved file, the test replays that file
    /// before it searches.
    /// </remarks>
    /// <param name="options">The limits, or <see langword="null"/> for the defaults.</param>
    /// <param name="name">The name of the calling method. The compiler supplies this value.</param>
    /// <exception cref="SimulationFailedException">A property was violated.</exception>
    /// <exception cref="InvalidOperationException">See <see cref="StateSearchResult.Incomplete"/>.</exception>
    /// <exception cref="ScheduleFormatException">VIGIL_TEST_SCHEDULE names a file that can't be replayed.</exception>
    public StateSearchResult Check(StateSearchOptions? options = null, [CallerMemberName] string name = "") =>
        Check(options, name, TestSettings.OfProcess());

    /// <summary>Follows the path of an earlier failure.</summary>
    /// <param name="schedule">The <see cref="SimulationFailure.Schedule"/> of a search of the same system.</param>
    public SimulationReplay Replay(SimulationSchedule schedule) => Simulation.Replay(schedule, WalkAsync);

    /// <summary>Checks with the given settings instead of those of the process.</summary>
    internal StateSearchResult Check(StateSearchOptions? options, string name, TestSettings settings)
    {
        var replayed = settings.Load(name) is { } recorded ? Replay(recorded).Failure : null;
        var result = replayed is null ? Run(options) : new StateSearchResult { Failure = replayed };
        if (result.Failure is { } failure)
        {
            var named = failure with { Schedule = failure.Schedule with { Test = name } };
            throw new SimulationFailedException(settings.Save(named, bySeed: null));
        }

        if (result.Incomplete is { } reason)
        {
            throw new InvalidOperationException($"{reason} The result is {result}.");
        }

        TestSettings.PrintWarnings(name, TestSettings.ListLeftOut(result.LeftOut));
        return result;
    }

    /// <summary>Creates the state space, without any visited state.</summary>
    internal abstract StateSpace CreateSpace();

    /// <summary>Follows a counterexample as an execution of a test, which gives it a schedule and a report.</summary>
    private SimulationFailure Describe(Counterexample found)
    {
        var options = new SimulationOptions();
        var report = TestExecution.Run(WalkAsync, new SiteChooser(found.Choices), TestBounds.Of(options));
        if (report.Broken is null)
        {
            throw new InvalidOperationException(
                $"A path of {found.Steps} actions led to \"{found.Violation}\", but not a second time. Look for a "
                + "static field or an ignored field that affects behavior, and for a real clock or random number.");
        }

        var origin = TestFailures.Unshrunk(report, seed: 0, options, execution: 0).Schedule;
        return TestFailures.Describe(report, report, origin with { Strategy = Counterexample.Strategy }, WalkAsync, 0);
    }

    private Task WalkAsync(SimWorld world)
    {
        var trace = new StateTrace(world.Note);
        if (CreateSpace().Walk(world.Scheduler.Choices, trace) is { } violation)
        {
            world.Fail(violation.Property, violation.Message);
        }

        return Task.CompletedTask;
    }
}
