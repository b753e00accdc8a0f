using System.Runtime.Loader;
using Vigil.Sim.Engine;
using Vigil.Sim.Testing;

namespace Vigil.Sim.RaceFinder;

/// <summary>The test of a request, and how to run one execution of it in the controlled framework.</summary>
/// <param name="request">The request.</param>
/// <param name="find">Returns the test for an execution.</param>
internal sealed class SearchedTest(WorkerRequest request, Func<TestCase> find)
{
    /// <summary>The maximum number of executions to shrink a failure: each may start a whole host.</summary>
    private const int MaxShrink = 300;

    /// <summary>The limit of steps with machines, whose heartbeats alone take hundreds each second.</summary>
    private const int MaxStepsOfMachines = 2_000_000;

    /// <summary>How often each thread may go on after the test has passed.</summary>
    private const int MaxRoundsAfterTest = 50;

    private readonly SortedDictionary<string, bool> _races = new(StringComparer.Ordinal);

    /// <summary>The data races so far. The value says whether a race is reported, rather than a warning.</summary>
    public IReadOnlyDictionary<string, bool> Races => _races;

    /// <summary>What the calls of declared operations have shown.</summary>
    public OperationWarnings Operations { get; } = new();

    /// <summary>The retry attribute of the test, which the search ignores; null for none.</summary>
    public Attribute? IgnoredRetry => find().IgnoredRetry;

    /// <summary>The limits of each execution and of shrinking.</summary>
    public SimulationOptions Limits => request.HasMachines
        ? new SimulationOptions { ShrinkExecutionsMax = MaxShrink, StepsMax = MaxStepsOfMachines }
        : new SimulationOptions { ShrinkExecutionsMax = MaxShrink };

    /// <summary>Runs the first execution of the search, and only reports whether it fails.</summary>
    public WorkerAnswer RunOnce() =>
        new() { Executions = 1, FirstFailure = WarmUp(Basis() with { Start = Soon() }, request.Seed)?.Message };

    /// <summary>
    /// The beginning of the next minute. Files and certificates are never newer than that, and code that looks at the
    /// seconds does the same on every run.
    /// </summary>
    public static DateTimeOffset Soon() => new(
        ((DateTime.UtcNow.Ticks / TimeSpan.TicksPerMinute) + 1) * TimeSpan.TicksPerMinute, TimeSpan.Zero);

    /// <summary>What the plans of all executions have in common.</summary>
    public ExecutionPlan Basis() => new()
    {
        IsFailure = IsFailure,
        OnCallEnded = Operations.Record,
        ReadingTakesTime = request.Escalates,
        IsInstrumented = request.Escalates,
        HasMachines = request.HasMachines,
    };

    /// <summary>What a schedule file needs to run the test again.</summary>
    public TestPlace Place(ExecutionPlan? plan = null) => new(request.Assembly, request.Test, request.RacesIn)
    {
        Settings = request.Settings,
        ResetsStatics = request.ResetsStatics,
        Escalates = request.Escalates,
        HasUniqueGuids = (plan ?? ControlledThreads.Plan).HasUniqueGuids,
        Start = (plan ?? ControlledThreads.Plan).Start,
    };

    /// <summary>The test starts on the pool, without a synchronization context, as its code may expect.</summary>
    public async Task RunAsync(SimWorld world)
    {
        try
        {
            ControlledThreads.Machines?.Attach(world);
            var test = find();
            ControlledThreads.TestMethod = test.Method;
            if (ArgumentSourceAttribute.Of(test.Method) is { } source)
            {
                ControlledThreads.Arguments = await source.CreateAsync(ControlledThreads.TakeWorld(), test.Method);
            }

            using var scope = AssemblyLoadContext.EnterContextualReflection(test.Type.Assembly);
            var running = await Task.Factory.StartNew(
                () => ControlledThreads.Test = test.RunAsync(),
                CancellationToken.None,
                TaskCreationOptions.DenyChildAttach,
                TaskScheduler.Default);
            await running;
            await FinishReadyWorkAsync(world.Scheduler);
        }
        catch (UncontrolledException refused)
        {
            world.Break(new Broken(Broken.Uncontrolled, refused.Message));
        }
        catch (Exception failure)
            when (ControlledThreads.Faults?.Excuses(TestFailedException.TypeNameOf(failure)) == true)
        {
            Console.WriteLine(
                $"The test ends with an exception that is expected after the injected fault: {failure.Message}");
        }
        catch (TestFailedException failure)
        {
            var type = TestFailedException.TypeNameOf(failure);
            world.Break(
                new Broken($"{TestExecution.Name}: {type}", $"{type}: {failure.Message}") { Exception = failure });
        }
    }

    /// <summary>
    /// After a test has passed, runs what is ready, without choices. Dropping it might leave a static object
    /// without its background task, and the next execution would wait for it.
    /// </summary>
    private async Task FinishReadyWorkAsync(Scheduler scheduler)
    {
        if (request is { Escalates: true, HasMachines: false } && scheduler.HasEnabled)
        {
            scheduler.Choices.Freeze();
            for (var round = 0; round < MaxRoundsAfterTest && scheduler.HasEnabled; round++)
            {
                await Task.Yield();
            }
        }
    }

    /// <summary>
    /// Before threads may switch anywhere, runs one execution in which all code is loaded and compiled: the runtime
    /// holds locks of its own for that, and a thread that has one must not be switched away from.
    /// </summary>
    /// <returns>Its failure; null for none.</returns>
    public SimulationFailure? WarmUp(ExecutionPlan plan, ulong seed)
    {
        ControlledThreads.Plan = plan with { FootprintDetail = FootprintDetail.None };
        var options = Limits with { Seed = seed, Executions = 1 };
        var unshrunk = options with { Describe = (found, _, _) => TestFailures.Unshrunk(found, seed, options, 1) };
        var failure = Simulation.Search(unshrunk, RunAsync).Failure;
        TemporaryFiles.Keep();
        return failure?.Report?.Broken is { } broken
            ? failure with { Message = FailureReport.MessageOf(broken) }
            : failure;
    }

    /// <summary>
    /// Notes a race. A search that was asked for races reports them all at its end. One that escalates fails at those
    /// that corrupt a collection, and warns of the others in the user's code unless the known races are strict.
    /// </summary>
    private bool IsFailure(DataRace race)
    {
        if (request.KnownRaces.Any(listed => KnownRaces.Matches(listed, race)))
        {
            return false;
        }

        var isFatal = race.Corrupts || (race.IsOwn && request.KnownRaces.Contains(KnownRaces.Strict));
        if (!request.Escalates || (race.IsOwn && !isFatal))
        {
            _races[$"{race}"] = !request.Escalates;
        }

        return request.Escalates && isFatal;
    }
}
