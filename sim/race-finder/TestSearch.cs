using System.Collections.Concurrent;
using System.Reflection;
using Vigil.Sim.Control;
using Vigil.Sim.Engine;
using Vigil.Sim.Strategies;
using Vigil.Sim.Testing;

namespace Vigil.Sim.RaceFinder;

/// <summary>The end of a search that found no failure.</summary>
/// <param name="IsSearched">False when the test could not be searched.</param>
/// <param name="Text">What was explored, or why nothing was.</param>
internal sealed record TestOutcome(bool IsSearched, string Text)
{
    /// <summary>Whether the test was neither searched nor run, as when it skips itself.</summary>
    public bool IsSkipped { get; init; } = !IsSearched;

    /// <summary>The code that ran beside another thread, for each search that measured it.</summary>
    public IReadOnlyList<ThreadCoverage> Coverage { get; init; } = [];
}

/// <summary>Searches tests that are started by their own framework.</summary>
/// <param name="Options">The options of the search.</param>
internal sealed record TestSearch(ScheduleOptions Options)
{
    /// <summary>
    /// The opened test assemblies. Each is opened only once, since that may take a minute, or fail after one.
    /// </summary>
    private static readonly ConcurrentDictionary<(string Assembly, bool Lists, bool IsShared),
        Lazy<Task<ControlledTests>>> Opened = new();

    /// <summary>The searches of marked methods, for frameworks that run each row of a theory as a test.</summary>
    private static readonly ConcurrentDictionary<(Type, string), Lazy<Task<TestOutcome>>> Marked = new();

    /// <summary>Whether this is the process of a search, in which a marked test runs like any other.</summary>
    public static bool IsRunning => ControlledThreads.IsPossible;

    /// <summary>The settings from the environment, and the commands that select a test.</summary>
    public TestSettings Settings { get; init; } = TestSettings.OfProcess();

    /// <summary>Whether a test that can't be searched runs once, because its caller doesn't run it.</summary>
    public bool RunsUnsearched { get; init; }

    /// <summary>Whether a test that can't be searched is an error, unless it skips itself.</summary>
    public bool MustSearch { get; init; }

    /// <summary>Whether its failures count against the <see cref="ShrinkQuota"/> of the test run.</summary>
    private bool HasShrinkQuota { get; init; }

    /// <summary>
    /// Searches a method that has the attribute <c>[Simulated]</c> of any framework: a test, or each row of a theory.
    /// It is searched once, however often it is asked for.
    /// </summary>
    /// <param name="type">The class of the test.</param>
    /// <param name="method">The name of the method.</param>
    /// <param name="stop">Cancels the search.</param>
    /// <param name="treeNode">See <see cref="TestSettings.TreeNode"/>.</param>
    /// <param name="runsUnsearched">See <see cref="RunsUnsearched"/>.</param>
    /// <exception cref="ControlledTestFailedException">The test failed.</exception>
    /// <exception cref="ControlledTestException">The test can't be run.</exception>
    public static Task<TestOutcome> RunMarkedAsync(
        Type type, string method, CancellationToken stop, string? treeNode = null, bool runsUnsearched = false)
    {
        if (IsRunning)
        {
            return Task.FromResult(
                new TestOutcome(
                    false, "The test's [Simulated] attribute is from an earlier release. Update the package."));
        }

        var sharesWorker = type.IsDefined(typeof(SharesWorkerAttribute), inherit: false);
        var search = new TestSearch(OptionsOf(type, method) with { SharesWorker = sharesWorker });
        search = search with
        {
            Settings = search.Settings with { TreeNode = treeNode },
            RunsUnsearched = runsUnsearched,
            HasShrinkQuota = true,
        };
        return Marked.GetOrAdd((type, method), new Lazy<Task<TestOutcome>>(() => search.RunAsync(type, method, stop)))
            .Value;
    }

    /// <summary>Searches a method on its own request; returns null if the method is not a test.</summary>
    public static async Task<TestOutcome?> RunUnmarkedAsync(Type type, string method) =>
        !IsRunning && RowsOf(await OpenAsync(type.Assembly.Location, lists: true), NameOf(type, method)).Any()
            ? await RunMarkedAsync(type, method, CancellationToken.None)
            : null;

    /// <summary>
    /// Searches a method before its ordinary run, for <c>[assembly: Simulated]</c>. If it can't be searched, that run
    /// decides.
    /// </summary>
    /// <returns>What was explored, or why nothing was; empty within a search.</returns>
    /// <exception cref="ControlledTestFailedException">The test failed.</exception>
    public static string SearchAlso(Type type, string method) =>
        IsRunning ? "" : RunMarkedAsync(type, method, CancellationToken.None).GetAwaiter().GetResult().Text;

    /// <summary>Whether an attribute is the <c>[Simulated]</c> of any framework.</summary>
    public static bool IsMark(CustomAttributeData attribute) => attribute.AttributeType.Name == "SimulatedAttribute";

    /// <summary>
    /// The options that the attributes of a method and its assembly name. They are the same in each package.
    /// </summary>
    public static ScheduleOptions OptionsOf(Type type, string method) => type.Assembly.GetCustomAttributesData()
        .Concat(type.GetMember(method, LoadedTests.Any).SelectMany(static one => one.GetCustomAttributesData()))
        .Where(IsMark)
        .SelectMany(static one => one.NamedArguments)
        .Aggregate(new ScheduleOptions(), static (options, named) => (named.MemberName, named.TypedValue.Value) switch
        {
            (nameof(options.Executions), int count) => options with { Executions = count },
            ("Seconds", int seconds and > 0) => options with { Time = TimeSpan.FromSeconds(seconds) },
            (nameof(options.Seed), ulong seed) => options with { Seed = seed },
            (nameof(options.Strategy), int strategy) => options with { Strategy = (Strategy)strategy },
            (nameof(options.Escalates), bool isOn) => options with { Escalates = isOn },
            (nameof(options.SwitchesAtLocks), bool isOn) => options with { SwitchesAtLocks = isOn },
            (nameof(options.FindsRaces), bool isOn) => options with { FindsRaces = isOn },
            (nameof(options.Faults), int faults) => options with { Faults = (Faults)faults },
            (nameof(options.ResetsStatics), bool isOn) => options with { ResetsStatics = isOn },
            _ => options,
        });

    private static string NameOf(Type type, string method) => $"{LoadedTests.NameOf(type)}.{method}";

    private static IEnumerable<string> RowsOf(ControlledTests tests, string method) => tests.Names.Where(name =>
        name.StartsWith(method, StringComparison.Ordinal) && name[method.Length..] is "" or ['(' or ' ', ..]);

    private async Task<TestOutcome> RunAsync(Type type, string method, CancellationToken stop)
    {
        var tests = await OpenAsync(type.Assembly.Location, lists: true, Options.SharesWorker);
        var fullName = NameOf(type, method);
        var rows = RowsOf(tests, fullName);
        List<TestOutcome> outcomes = [];

        // An explicit test isn't listed. If it is marked and has started, it must be searched or fail.
        foreach (var name in RunsUnsearched ? rows.DefaultIfEmpty(fullName) : rows)
        {
            outcomes.Add(await RunAsync(tests, name, name, stop));
        }

        return outcomes.Count == 0
            ? new TestOutcome(false, $"{fullName} is not searched: it is explicit, generic, or has no data.")
            : new TestOutcome(
                outcomes.TrueForAll(static one => one.IsSearched),
                string.Join('\n', outcomes.Select(static one => one.Text)))
            {
                IsSkipped = outcomes.TrueForAll(static one => one.IsSkipped),
                Coverage = [.. outcomes.SelectMany(static one => one.Coverage)],
            };
    }

    /// <summary>Searches one test.</summary>
    /// <param name="assembly">The path of the test assembly.</param>
    /// <param name="name">The full name of the test.</param>
    /// <param name="label">The name of the test for the filters of its framework.</param>
    /// <exception cref="ControlledTestFailedException">The test failed.</exception>
    public async Task<TestOutcome> RunAsync(string assembly, string name, string label) =>
        await RunAsync(await OpenAsync(assembly, lists: false), name, label, CancellationToken.None);

    private async Task<TestOutcome> RunAsync(ControlledTests tests, string name, string label, CancellationToken stop)
    {
        // A wrong fix only moves a race, so a schedule that passes is followed by the search.
        if (Settings.Load(label) is { } recorded
            && await tests.ReplayAsync(name, recorded, ranksCauses: false, onDebuggee: null, stop) is { } again)
        {
            throw new ControlledTestFailedException(again.Text, again.StackTrace);
        }

        var options = Options with { Seed = Settings.ReadSeed() ?? Options.Seed };
        options = Settings.ReadExecutions() is { } count ? options with { Executions = count, Time = null } : options;
        var shrinks = !HasShrinkQuota || ShrinkQuota.HasRoom;
        options = shrinks ? options : options with { ShrinkTime = TimeSpan.Zero };
        var result = await tests.SearchAsync(name, options, SaveUnshrunk, stop);
        result = RunsUnsearched ? await tests.RunUnsearchedAsync(result, stop) : result;
        var remarks = string.Concat((result with { Advice = [] }).Remarks.Select(static remark => $"\n{remark}"));
        if (result.Failure is { Found: var found } failure)
        {
            if (HasShrinkQuota)
            {
                ShrinkQuota.Take();
            }

            var schedule = SimulationSchedule.Read(failure.Schedule) with { Test = label };
            var text = failure.Tell(
                FailurePipeline.Describe("Writing the page", () => Settings.SavePage(schedule, found.Page)),
                FailurePipeline.Describe("Saving", () => Settings.Save(schedule)),
                PasteSeed(result.Seeds));
            Settings.DeleteUnshrunk(label);
            text += shrinks ? "" : $"\n{ShrinkQuota.Note.TrimEnd()}";
            throw new ControlledTestFailedException(text + remarks, found.StackTrace);
        }

        Settings.DeleteUnshrunk(label);
        if ((result.NormalFailure is null ? result.Unchecked ?? result.Overdue : result.Unsearched) is { } message)
        {
            throw new ControlledTestFailedException(message);
        }

        if (result is { NotSearched: { } why, IsRed: false })
        {
            if (!TestFrameworks.IsSkip(why))
            {
                if (MustSearch)
                {
                    throw new ControlledTestException(
                        $"{label} can't be searched. {why} Change the test, or call it without the race finder.");
                }

                Settings.Warn(label, [$"the test ran only once, because it can't be searched. {why}"]);
            }

            return new TestOutcome(false, $"{label} is not searched. {result.Unsearched}{remarks}")
            {
                IsSkipped = !result.HasRunNormally,
            };
        }

        var counts = result.Counted;
        return result.IsRed ? throw new ControlledTestFailedException(
                $"The test itself passed in {counts}.{remarks}\n{FailureSections.BySeed(PasteSeed(result.Seeds))}")
            : new TestOutcome(true, $"{label}: {counts}; {result.Explored}{remarks}{Warn()}")
            {
                Coverage = result.Coverage is { } coverage ? [coverage] : [],
            };

        string Warn() => Settings.Warn(
            label, result.Untried is { } untried ? [$"{untried}; increase Seconds", .. result.Advice] : result.Advice);

        void SaveUnshrunk(WorkerProgress progress)
        {
            if (progress.Found is { } unshrunk)
            {
                Settings.SaveUnshrunk(
                    SimulationSchedule.Read(unshrunk.Schedule) with { Test = label }, PasteSeed(unshrunk.Seeds));
            }
        }

        // No variable resets static fields. A search that began again with fresh ones does so again from its start.
        string PasteSeed(SeedRange? seeds) => seeds is not null && seeds.ResetsStatics == options.ResetsStatics
            ? Settings.PasteSeed(seeds.First, label, (int)unchecked(seeds.Last - seeds.First + 1))
            : Settings.PasteSeed(options.Seed, label);
    }

    private static Task<ControlledTests> OpenAsync(string assembly, bool lists, bool isShared = false) =>
        Opened.GetOrAdd(
            (assembly, lists, isShared),
            static key => new Lazy<Task<ControlledTests>>(() => key.IsShared
                ? ControlledTests.OpenSharedAsync(key.Assembly, PrintStep)
                : ControlledTests.OpenAsync(key.Assembly, PrintStep, key.Lists))).Value;

    private static void PrintStep(string step) => Console.Error.WriteLine(step + " …");
}
