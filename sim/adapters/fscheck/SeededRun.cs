using System.Reflection;
using FsCheck;
using FsCheck.Xunit;
using Vigil.Sim.Engine;
using Vigil.Sim.Engine.Schedules;
using Vigil.Sim.Testing;
using Xunit;
using Xunit.Sdk;
using static Vigil.Sim.Engine.FailureSections;

namespace Vigil.Sim.FsCheck;

/// <summary>Runs a method that has a <see cref="SeededPropertyAttribute"/>, and reports its failure.</summary>
internal sealed class SeededRun
{
    /// <summary>The strategy in the schedule of a failure outside <c>Check</c>, which has only an input.</summary>
    private const string InputOnly = "Input";

    private static readonly AsyncLocal<SeededRun?> Running = new();

    private readonly MethodInfo _property;
    private readonly Type _class;
    private readonly TestSettings _settings;
    private readonly int? _executions;
    private readonly SimulationSchedule? _recorded;
    private InputSearch _search;

    /// <exception cref="FormatException">The seed or the number of executions is invalid.</exception>
    /// <exception cref="ScheduleFormatException">The schedule file can't be read.</exception>
    public SeededRun(MethodInfo property, TestSettings settings)
    {
        _property = property;
        _class = property.ReflectedType ?? throw new ArgumentException("The method has no class.", nameof(property));
        _settings = settings;
        _executions = settings.ReadExecutions();
        _recorded = settings.Load(Name);
        Seed = _recorded?.Seed ?? settings.ReadSeed() ?? SeededPropertyAttribute.Of(property).Seed;
        _search = new InputSearch(property, _executions, Seed, Announce);
    }

    /// <summary>Gets the run of the property that is being checked.</summary>
    public static SeededRun Current =>
        Running.Value ?? throw new InvalidOperationException("This method requires a test with [SeededProperty].");

    /// <summary>Gets the full name of the test.</summary>
    public string Name => $"{_class.FullName}.{_property.Name}";

    /// <summary>Gets the seed of the inputs and schedules.</summary>
    public ulong Seed { get; }

    /// <summary>Gets the environment variable with which <see cref="Command"/> sets the seed.</summary>
    public string SeedVariable { get; init; } = TestSettings.SeedVariable;

    /// <summary>Gets additional variables that the printed commands set, each as NAME=value.</summary>
    public IReadOnlyList<string> Variables { get; init; } = [];

    /// <summary>Gets a function that formats the seed for a report.</summary>
    public Func<ulong, string> FormatSeed { get; init; } = Seeds.Format;

    /// <summary>Gets the seed as a report prints it, with the command that repeats this run.</summary>
    public FailureSeed PrintedSeed => new(FormatSeed(Seed), Command);

    /// <summary>Gets the limits of all executions; null to leave them to each search.</summary>
    public ExecutionLimits? Limits { get; init; }

    /// <summary>Gets the command that repeats this run in any shell and folder.</summary>
    private string Command => TestSettings.Paste(
        AppContext.BaseDirectory, Name, treeNode: null, [$"{SeedVariable}=0x{Seed:x}", .. OtherVariables]);

    private string[] OtherVariables =>
        _executions is { } count ? [$"{TestSettings.ExecutionsVariable}={count}", .. Variables] : [.. Variables];

    /// <summary>Gets the classes that must have a minimum share of the inputs.</summary>
    public RequiredShares Shares { get; private set; } = new();

    /// <summary>Gets the inputs to run.</summary>
    public InputPlan Plan { get; init; } = new();

    /// <inheritdoc cref="InputSearch.SearchSeed"/>
    public ulong SearchSeed => _search.SearchSeed;

    /// <summary>
    /// Gets or sets a function that writes the report of a failure outside <c>Check</c>, with its commands. A failing
    /// input sets it. Only the function of the final shrunk input is called, once.
    /// </summary>
    public Func<string>? DescribeFailure
    {
        get => _search.DescribeCurrent;
        set => _search.DescribeCurrent = value;
    }

    /// <summary>Runs the property for all inputs on one instance of its class.</summary>
    /// <param name="constructorArguments">The arguments for the constructor of the class.</param>
    /// <param name="log">Receives the inputs of a verbose property.</param>
    /// <returns>FsCheck's summary, and the failure message or null.</returns>
    public async Task<(string Output, string? Failure)> RunAsync(object[] constructorArguments, TestOutputHelper log)
    {
        Running.Value = this;
        Watchdog.ReproduceWith(_ => PrintedSeed);
        var config = ReadConfig(log);
        var instance = _property.IsStatic ? null : Activator.CreateInstance(_class, constructorArguments);
        using var disposable = instance as IDisposable;
        var lifetime = instance as IAsyncLifetime;
        await (lifetime?.InitializeAsync() ?? Task.CompletedTask);
        try
        {
            // FsCheck blocks on asynchronous properties, which could deadlock in xunit's synchronization context.
            return await Task.Run(() => Replay(config, instance) is { } failure
                ? ("", failure)
                : Search(config, instance));
        }
        catch (TargetInvocationException thrown) when (thrown.InnerException is { } generatorError)
        {
            return ("", Report($"{generatorError}"));
        }
        finally
        {
            await (lifetime?.DisposeAsync() ?? Task.CompletedTask);
        }
    }

    /// <inheritdoc cref="ShrinkPath.Run"/>
    public string? RunCase(Func<string?> run) => _search.Cases.Run(run);

    /// <summary>Prints the first failure of the property, before FsCheck shrinks it.</summary>
    public void Announce(string failure) =>
        Console.Error.Write(Found($"{Name}: {failure}", FormatSeed(Seed)) + BySeed(Command));

    /// <summary>Combines the attributes of the method, its classes and its assembly, as FsCheck does.</summary>
    private Config ReadConfig(TestOutputHelper log)
    {
        var collection = new TestCollection(new TestAssembly(Reflector.Wrap(_class.Assembly)), null, Name);
        var method = new TestMethod(new TestClass(collection, Reflector.Wrap(_class)), Reflector.Wrap(_property));
        using var test = new PropertyTestCase(
            new NullMessageSink(), TestMethodDisplay.Method, TestMethodDisplayOptions.None, method, null);
        var config = test.Init(log);
        if (config.Replay is not null)
        {
            throw new NotSupportedException("[SeededProperty] does not support Replay. Set Seed instead.");
        }

        return config.WithParallelRunConfig(null);
    }

    /// <summary>Replays the schedule file. Returns null if there is none, or if it no longer fails.</summary>
    private string? Replay(Config config, object? instance)
    {
        if (_recorded is not { } schedule)
        {
            return null;
        }

        if (schedule.Input is not { } input || (input.FailedChecks.Count == 0 && schedule.Strategy != InputOnly))
        {
            return Report($"{_settings.Schedule} can't be replayed, because it records no input.");
        }

        if (schedule.Strategy == InputOnly)
        {
            return ReplayInput(config, instance, input);
        }

        var replay = new InputReplay(
            _property, _executions, input, schedule, (test, _) => Simulation.Replay(schedule, test).Failure);
        if (!replay.TryRun(config, instance))
        {
            return Report(
                $"{_settings.Schedule} can't be replayed, because the property no longer reaches the recorded input.\n"
                    + "Its generator, its shrinker or its calls of Check have changed.",
                Section("recorded", input.Text));
        }

        return replay.Failure is { } failure ? SaveAndReport(failure, input) : null;
    }

    /// <summary>Replays a failure outside <c>Check</c>. Without recorded cases, the input is shrunk again.</summary>
    private string? ReplayInput(Config config, object? instance, PropertyInput input)
    {
        var cases = new ShrinkPath(input.FailedChecks);
        _search = new InputSearch(_property, _executions, input.SearchSeed, Announce) { Cases = cases };
        var original = config.WithReplay(input.RandomSeed, input.RandomGamma, input.Size).WithMaxTest(1);
        var result = RunPass(original, instance);
        return result is TestResult.Failed failed && cases.IsConfirmed ? ReportFailure(config, instance, failed) : null;
    }

    private TestResult RunPass(Config config, object? instance)
    {
        if (Limits is null)
        {
            return _search.Run(config, instance);
        }

        TestResult? result = null;
        Watchdog.Within(Limits, () => result = _search.Run(config, instance));
        return result!;
    }

    private (string Output, string? Failure) Search(Config config, object? instance)
    {
        // The inputs of a replay that passed don't count.
        (_search, Shares) = (new InputSearch(_property, _executions, SeedAfter(0), Announce), new RequiredShares());
        var total = Math.Max(1, (long)Math.Ceiling(config.MaxTest * Plan.Rounds));
        var output = "";
        for (var done = 0L; done == 0 || (done < total && !Plan.IsOver()); done += config.MaxTest)
        {
            // FsCheck requires an odd increment.
            var (seed, count) = (SeedAfter(done), (int)Math.Min(config.MaxTest, total - done));
            var result = RunPass(config.WithReplay(seed, (seed << 1) | 1).WithMaxTest(count), instance);
            if (result is TestResult.Failed failed)
            {
                return (DescribeSearch(failed, done), ReportFailure(config, instance, failed));
            }

            // The shares are stated for the usual run. A smaller sample would miss them by chance.
            var summary = Runner.onFinishedToString("", result);
            var isUsual = done == 0 && count == config.MaxTest && Plan.RequiresShares && !Plan.IsOver();
            if ((!result.IsPassed ? summary : isUsual ? Shares.FindMissed() : null) is { } problem)
            {
                return (summary, Report(problem));
            }

            output = done > 0 ? output : isUsual ? summary : "With these settings, no shares are required.\n";
        }

        return (output, null);
    }

    /// <summary>Returns the seed of the round that follows a number of inputs.</summary>
    private ulong SeedAfter(long inputs) =>
        Plan.Shard == 0 && inputs == 0 ? Seed : StepId.Mix(StepId.Mix(Seed, (ulong)Plan.Shard), (ulong)inputs);

    private string DescribeSearch(TestResult.Failed failed, long earlierInputs)
    {
        var (data, original) = (failed.Item1, failed.Item2);
        var shrunk = data.NumberOfShrinks == 0 ? "\n" : $" Shrink steps: {data.NumberOfShrinks}.\n"
            + FailurePipeline.Describe("Saving the original input", () =>
                Section("original", _settings.SaveText(Name, "original", _search.Format(original))));
        return $"Input {earlierInputs + data.NumberOfTests} failed.{shrunk}";
    }

    private string ReportFailure(Config config, object? instance, TestResult.Failed failed)
    {
        var (data, exception) = (failed.Item1, ((Outcome.Failed)failed.Item4).Item);
        var check = _search.FindCheck(exception);
        var input = _search.Record(failed, check);
        if (check is not null)
        {
            return ShrinkSchedule(config, instance, check.Failure, input);
        }

        string? report = null;
        var note = FailurePipeline.Describe("Describing the failure", () =>
        {
            report = _search.DescribeFinal?.Invoke();
            return "";
        });
        var cause = DescribeCause(data, exception);
        return report ?? Report(
            cause,
            Section("input", input.Text) + FailurePipeline.Describe("Saving", () => SaveInput(cause, input)) + note);
    }

    /// <summary>Saves the input of a failure outside <c>Check</c>, and returns the section with its command.</summary>
    private string SaveInput(string message, PropertyInput input)
    {
        var options = new SimulationOptions();
        var schedule = new SimulationSchedule
        {
            Hash = input.Text.Aggregate(0UL, static (hash, c) => StepId.Mix(hash, c)),
            Seed = Seed,
            Strategy = InputOnly,
            Message = Secrets.OfProcess().Mask(message),
            Test = Name,
            Input = input,
            Link = options.Link,
            StepsMax = options.StepsMax,
        };
        return Section("replay", _settings.Save(schedule, OtherVariables));
    }

    private string ShrinkSchedule(Config config, object? instance, SimulationFailure found, PropertyInput input)
    {
        var replay = new InputReplay(_property, _executions, input, found.Schedule, Shrink);
        var shrunk = found.Then(
            "Shrinking",
            _ => (replay.TryRun(config, instance) ? replay.Failure : null) ?? found with { IsDeterministic = false });
        return SaveAndReport(shrunk, input);

        SimulationFailure Shrink(Func<SimWorld, Task> test, SimulationOptions options)
        {
            // A failure that was read from a file has no report.
            var smallest = found;
            if (found.Report is { } report)
            {
                Watchdog.Within(
                    new(options.StepTimeMax),
                    () => smallest = TestFailures.Shrink(report, found.Seed, options, test, found.Execution));
            }

            return smallest;
        }
    }

    private string SaveAndReport(SimulationFailure failure, PropertyInput input)
    {
        var schedule = failure.Schedule with { Test = Name, Seed = Seed, Input = input };
        failure = failure with { Seed = Seed, SeedText = FormatSeed(Seed), Schedule = schedule };
        return _settings.Save(failure, Command, OtherVariables).ToString();
    }

    private static string DescribeCause(TestData data, Exception exception)
    {
        // FsCheck represents a result of false as an exception that was never thrown.
        var cause = exception is AggregateException { InnerExceptions: [var only] } ? only : exception;
        var wasThrown = cause.StackTrace is not null || cause.GetType() != typeof(Exception);
        var lines = wasThrown ? data.Labels.Append($"{cause}") : data.Labels.DefaultIfEmpty(cause.Message);
        return string.Join('\n', lines);
    }

    private string Report(string problem, string details = "") =>
        $"{Section("BROKEN", problem)}\n{Section("seed", FormatSeed(Seed))}{details}{BySeed(Command)}";
}
