using System.Diagnostics;
using System.Reflection;
using System.Runtime.Loader;
using Vigil.Sim.Engine;
using Vigil.Sim.FsCheck;
using Vigil.Sim.Harness;
using Vigil.Sim.Suites;
using Vigil.Sim.Sweeps;
using Vigil.Tests.Summary;
using Xunit.Sdk;

using PropertyResult = (string Output, string? Failure, int? ShrunkSize);

namespace Vigil.Tests.Support;

/// <summary>Adds this repository's seeded bugs, variables and totals to a <see cref="SeededRun"/>.</summary>
internal sealed class PropertyRun(SeededRun seeded, Type testClass, Func<bool> isOver)
{
    private static readonly AsyncLocal<PropertyRun?> Running = new();

    private static readonly Lazy<BugsLoadContext> WithBugs = new(static () => new(BugsFolder.Get(Clone.OfThisProgram)));

    /// <summary>The orders of steps that the tests of each class have run in this process.</summary>
    private static readonly HashSet<(Type Class, ulong Order)> Interleavings = [];

    /// <summary>The number of executions that have exercised each required pair of features.</summary>
    private readonly Dictionary<string, int> _pairs = new(StringComparer.Ordinal);

    private CheckedWork _work = new();
    private bool _isBeyondQuota;

    /// <summary>The run of the property that is being checked.</summary>
    public static PropertyRun Current =>
        Running.Value ?? throw new InvalidOperationException("This is only for a test with [SeededProperty].");

    /// <summary>The full name of the test.</summary>
    public string Name => seeded.Name;

    /// <inheritdoc cref="SeededRun.Seed"/>
    public ulong Seed => seeded.Seed;

    /// <summary>The first seed of the schedules of the case that is running.</summary>
    public ulong SeedOfCase => seeded.SearchSeed;

    /// <summary>The schedule of a concurrent case, which runs instead of the generated cases; null for none.</summary>
    public Schedule? Recorded { get; private init; }

    /// <summary>Whether the time limit has passed, so that the remaining cases are not run. One always runs.</summary>
    public bool SkipsCase => FirstFailure is null && _work.Cases > 0 && isOver();

    /// <inheritdoc cref="SeededRun.DescribeFailure"/>
    public Func<string>? DescribeFailure
    {
        get => seeded.DescribeFailure;
        set => seeded.DescribeFailure = value;
    }

    /// <summary>The deliberate bug that is switched on; empty for none.</summary>
    public required string Bug { get; init; }

    /// <summary>
    /// The check that a test expects to fail: no other counts, and the failure is not saved. Null in an ordinary run.
    /// </summary>
    public required string? ExpectedCheck { get; init; }

    /// <summary>The first case that failed; null while none has.</summary>
    public (string Check, int Size, string Message)? FirstFailure { get; private set; }

    /// <summary>The size of the smallest case that has failed; null while none has.</summary>
    public int? ShrunkSize { get; set; }

    /// <summary>The execution of the smallest concurrent case that has failed; null while none has.</summary>
    public SuiteRun? SmallestRun { get; set; }

    /// <summary>The number of executions that FsCheck has spent on smaller concurrent cases.</summary>
    public int ShrinkExecutions { get; set; }

    /// <summary>Whether the watchdog has abandoned an execution. Each takes as long, so shrinking ends.</summary>
    public bool HasRunaway { get; set; }

    /// <summary>Whether smaller cases are still tried.</summary>
    public bool Shrinks => !HasRunaway && !_isBeyondQuota && Recorded is null;

    /// <inheritdoc cref="SeededRun.PrintedSeed"/>
    public FailureSeed PrintedSeed => seeded.PrintedSeed;

    /// <summary>Runs a method that has a <see cref="SeededPropertyAttribute"/>.</summary>
    /// <param name="property">The method.</param>
    /// <param name="arguments">The arguments for the constructor of its class.</param>
    /// <param name="bug">The deliberate bug to switch on; empty for none.</param>
    /// <param name="expectedCheck">See <see cref="ExpectedCheck"/>.</param>
    /// <param name="log">Receives the inputs; required only for a verbose property.</param>
    /// <param name="stepTime">The real time that a step may take; null for the default.</param>
    /// <param name="schedule">The schedule file to replay; null for that of the environment.</param>
    /// <returns>Its output, its failure or null, and the shrunk size. A tuple can cross load contexts.</returns>
    public static async Task<PropertyResult> RunAsync(
        MethodInfo property,
        object[] arguments,
        string bug,
        string? expectedCheck = null,
        TestOutputHelper? log = null,
        TimeSpan? stepTime = null,
        string? schedule = null)
    {
        var type = property.ReflectedType ?? throw new ArgumentException("It is in no class.", nameof(property));
        if (bug.Length > 0 && MutantSwitch.Find() is not { Names.Count: > 0 }
            && AssemblyLoadContext.GetLoadContext(type.Assembly) == AssemblyLoadContext.Default)
        {
            var reloaded = Reloaded(type, property.Name);
            return await (Task<PropertyResult>)Reloaded(typeof(PropertyRun), nameof(RunAsync))
                .Invoke(null, [reloaded, arguments, bug, expectedCheck, log, stepTime, schedule])!;
        }

        // A test that expects a failure needs the usual cases.
        var (plan, time) = expectedCheck is null ? (Budget.ForProperty(), Budget.Time) : (new InputPlan(), null);
        var clock = Stopwatch.StartNew();
        plan = plan with { IsOver = () => clock.Elapsed >= time };

        var settings = TestSettings.OfProcess();
        var path = (schedule ?? settings.Schedule) is [_, ..] given ? Path.Combine(Repository.Root, given) : "";
        var recorded = ReadConcurrentCase(path);
        var seed = (Budget.MovedSeed ?? recorded?.Seed) is { } moved ? $"{moved}" : settings.Seed;
        settings = settings with { Seed = seed, Schedule = recorded is null ? path : "" };

        // If the recorded case passes, the property runs as usual.
        var replay = recorded is null
            ? default
            : await Create(new() { Rounds = 0 }, recorded).CheckAsync(arguments, log);
        return replay.Failure is null ? await Create(plan, replayed: null).CheckAsync(arguments, log) : replay;

        PropertyRun Create(InputPlan inputs, Schedule? replayed)
        {
            var seeded = new SeededRun(property, settings)
            {
                Plan = inputs,
                SeedVariable = TestVariables.Seed,
                Variables = Budget.VariablesFor(bug),
                FormatSeed = number => $"{Budget.SeedOf($"{type.FullName}.{property.Name}", number, bug)}",
                Limits = stepTime is { } limit ? new(limit) : null,
            };
            return new(seeded, type, inputs.IsOver) { Bug = bug, ExpectedCheck = expectedCheck, Recorded = replayed };
        }
    }

    /// <summary>Returns the command with which this test runs a schedule file.</summary>
    public string CommandToReplay(string path) => TestSettings.Paste(
        AppContext.BaseDirectory,
        Name,
        treeNode: null,
        [$"{TestSettings.ScheduleVariable}={path}", .. Budget.VariablesFor(Bug)]);

    /// <summary>Counts a case that was simulated.</summary>
    /// <param name="orders">The <see cref="ExecutionReport.Class"/> of each of its executions.</param>
    /// <param name="isOfCoyote">Whether Coyote scheduled them.</param>
    public void CountCase(IReadOnlyList<ulong> orders, bool isOfCoyote)
    {
        lock (Interleavings)
        {
            var distinct = orders.Count(order => Interleavings.Add((testClass, order)));
            _work += new CheckedWork(Cases: 1, orders.Count, distinct, isOfCoyote ? orders.Count : 0);
        }
    }

    /// <summary>Counts an execution for a pair of features, which a share of all executions must exercise.</summary>
    public void CountPair(string pair, bool isExercised, int atLeastPercent)
    {
        _pairs[pair] = _pairs.GetValueOrDefault(pair) + (isExercised ? 1 : 0);
        seeded.Shares.Count(pair, isExercised, atLeastPercent);
    }

    /// <summary>Notes a case that has failed. The first one is printed at once, unless the test expects it.</summary>
    /// <param name="check">The name of the check.</param>
    /// <param name="size">The size of the case.</param>
    /// <param name="message">The violation, which has the name of the check and a colon.</param>
    public void NoteFailure(string check, int size, string message)
    {
        if (FirstFailure is null && ExpectedCheck is null && Recorded is null)
        {
            seeded.Announce(message);
            _isBeyondQuota = !ShrinkQuota.Take();
        }

        FirstFailure ??= (check, size, message);
        ShrunkSize = size;
    }

    /// <summary>Runs a case that is not part of a suite under the watchdog.</summary>
    /// <remarks>A replay runs only the shrunk case.</remarks>
    /// <param name="check">The name of the check.</param>
    /// <param name="size">The size of the case.</param>
    /// <param name="run">Runs the case, and returns its violation or null.</param>
    /// <returns>The violation; null if the case passes. A runaway doesn't replace an earlier failure.</returns>
    public string? Guard(string check, int size, Func<string?> run) => seeded.RunCase(() =>
    {
        if (SkipsCase)
        {
            return null;
        }

        string? failure = null;
        _work += new CheckedWork(Cases: 1, Executions: 1);
        try
        {
            Watchdog.Guard(() => failure = Shrinks || FirstFailure is null ? run() : null);
        }
        catch (RunawayException runaway)
        {
            HasRunaway = true;
            failure = FirstFailure is null ? $"{check}: {runaway.Message}" : null;
        }

        if (failure is not null)
        {
            NoteFailure(check, size, failure);
        }

        return failure;
    });

    /// <summary>Reads a schedule of a concurrent case or a sweep; null for any other file.</summary>
    /// <remarks><see cref="SeededRun"/> replays the other files, and reports a file that is missing.</remarks>
    private static Schedule? ReadConcurrentCase(string path) =>
        File.Exists(path) && File.ReadAllText(path) is var text && ScheduleFile.IsOfSuite(text)
        && Schedule.Read(text) is { Workload: not null } schedule ? schedule : null;

    private async Task<PropertyResult> CheckAsync(object[] arguments, TestOutputHelper? log)
    {
        Running.Value = this;
        using var switchedOn = DeliberateBugs.Activate(Bug, SuiteCatalog.Server).SwitchOn();
        var (output, failure) = await seeded.RunAsync(arguments, log ?? new TestOutputHelper());

        // FsCheck counts an exception in a smaller case as the failure.
        if (FirstFailure is var (check, _, message) && failure?.Contains(check, StringComparison.Ordinal) != true)
        {
            failure = FailureSections.Section("BROKEN", message) + failure;
        }

        if (_isBeyondQuota && failure?.Contains(ShrinkQuota.Note, StringComparison.Ordinal) == false)
        {
            failure += ShrinkQuota.Note;
        }

        output += failure is null && _work.Cases > 0 ? $"{_work}\n" : "";
        output += failure is null && _pairs.Count > 0 ? $"{ExercisedPairs.Of(_pairs.Values)}\n" : "";
        return (output, failure, ShrunkSize);
    }

    private static MethodInfo Reloaded(Type type, string method) =>
        WithBugs.Value.LoadFromAssemblyName(type.Assembly.GetName()).GetType(type.FullName ?? "")?.GetMethod(method)
            ?? throw new MissingMethodException(type.FullName, method);
}
