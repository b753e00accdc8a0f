using System.Reflection;
using Vigil.Sim.Control;
using Vigil.Sim.Engine;
using Vigil.Sim.Framework;
using Vigil.Sim.Strategies;
using Vigil.Sim.Testing;

namespace Vigil.Sim.RaceFinder;

/// <summary>The unmodified tests of an assembly. Each is run under many schedules.</summary>
/// <remarks>
/// The tests run in separate processes in the controlled framework, which is built if it is missing. Thread-safe.
/// </remarks>
internal sealed class ControlledTests
{
    /// <summary>The number of executions that look for races of first use.</summary>
    private const int ExecutionsOfFirstUse = 40;

    /// <summary>Each of them loads and compiles all assemblies again, which takes seconds with more.</summary>
    private const int MaxAssembliesToReload = 20;

    /// <summary>
    /// The time for a second search with fresh static fields, which is slow, if the first had no limit.
    /// </summary>
    private static readonly TimeSpan MaxRestartTime = TimeSpan.FromSeconds(30);

    /// <summary>The time for the only run of a test that can't be searched.</summary>
    private static readonly TimeSpan MaxUnsearchedTime = TimeSpan.FromMinutes(9);

    private readonly IReadOnlyList<string> _knownRaces;
    private readonly Worker _worker;

    private ControlledTests(string path, string? settings, Worker worker, IReadOnlyList<ListedTest> tests)
    {
        _knownRaces = KnownRaces.Read(path);
        (AssemblyPath, Settings, _worker, Tests) = (path, settings, worker, tests);
        Names = [.. tests.Select(static test => test.Name)];
    }

    /// <summary>The full path of the assembly.</summary>
    public string AssemblyPath { get; }

    /// <summary>The full path of its .runsettings file; null for none.</summary>
    public string? Settings { get; }

    /// <summary>The tests. Skipped ones are left out.</summary>
    public IReadOnlyList<ListedTest> Tests { get; }

    /// <summary>Their names, with the arguments of theories.</summary>
    public IReadOnlyList<string> Names { get; }

    /// <summary>
    /// The package assemblies, without file extensions, that are searched for data races like the test's own
    /// projects. Set before a search.
    /// </summary>
    public IReadOnlyList<string> RacesIn { get; set; } = [];

    /// <summary>Opens a test assembly and lists its tests.</summary>
    /// <param name="path">The path of the built test assembly.</param>
    /// <param name="onStep">Called with a description of each step that takes long; null for no callback.</param>
    /// <param name="lists">False when the name of the test is known: <see cref="Names"/> is empty then.</param>
    /// <param name="settings">The path of a .runsettings file; null for none.</param>
    /// <param name="stop">Cancels the operation.</param>
    /// <exception cref="FrameworkException">The controlled framework can't be built.</exception>
    /// <exception cref="ControlledTestException">The assembly can't be read.</exception>
    public static async Task<ControlledTests> OpenAsync(
        string path,
        Action<string>? onStep = null,
        bool lists = true,
        string? settings = null,
        CancellationToken stop = default)
    {
        (path, settings) = (Path.GetFullPath(path), settings is null ? null : Path.GetFullPath(settings));
        if (!File.Exists(path))
        {
            throw new ControlledTestException($"{path} does not exist. Build the tests first, and specify their .dll.");
        }

        try
        {
            AssemblyName.GetAssemblyName(path);
        }
        catch (BadImageFormatException)
        {
            throw new ControlledTestException(
                $"{path} is not an assembly. Build the tests and specify their .dll, or use `vigil-sim test`.");
        }

        var framework = await ControlledFramework.GetAsync(InstalledRuntime.For(path), onStep, stop);
        var worker = new Worker(framework.Host);
        var request = new WorkerRequest(path) { Settings = settings };
        return new ControlledTests(
            path, settings, worker, lists ? (await worker.RunAsync(request, onProgress: null, stop)).Tests : []);
    }

    /// <summary>Opens a loaded test assembly for its classes that have a <see cref="SharesWorkerAttribute"/>.</summary>
    public static async Task<ControlledTests> OpenSharedAsync(string path, Action<string> onStep)
    {
        var runtime = InstalledRuntime.For(path);
        var worker = new Worker((await ControlledFramework.GetForOneProcessAsync(runtime, onStep, default)).Host);
        var listed = await worker.RunAsync(new WorkerRequest(path) { SharesWorker = true, Escalates = true });
        return new ControlledTests(path, settings: null, worker, listed.Tests);
    }

    /// <summary>
    /// Runs a test under one schedule after another until it fails or its budget is spent. A failure is shrunk, and
    /// then repeated in a fresh process, which rules out state left by earlier executions.
    /// </summary>
    /// <param name="name">One of <see cref="Names"/>.</param>
    /// <param name="options">The options of the search.</param>
    /// <param name="onProgress">Called at intervals; null for no callback.</param>
    /// <param name="stop">Cancels the operation.</param>
    /// <exception cref="ControlledTestException">The process of the test ended without a result.</exception>
    public async Task<ControlledResult> SearchAsync(
        string name,
        ScheduleOptions options,
        Action<WorkerProgress>? onProgress = null,
        CancellationToken stop = default)
    {
        if (!options.Escalates || !options.AddsSearch)
        {
            return await SearchAsync(RequestFor(name, options), onProgress, stop);
        }

        options = options with { TimeLeft = options.TimeLeft / 2 };
        var added = await SearchAsync(RequestFor(name, options with { Escalates = false }), onProgress, stop);
        if (added.IsRed || added.NotSearched is not null)
        {
            return added;
        }

        var plain = options with { Strategy = Strategy.Random, SwitchesAtLocks = false, FindsRaces = false };
        var result = await SearchAsync(RequestFor(name, plain), onProgress, stop);
        var before = added.Explored.Split("; not explored")[0];
        return result with { Explored = $"{result.Explored}; another {added.Counted} {before}" };
    }

    /// <summary>Runs a test that could not be searched once, on real threads and in real time.</summary>
    /// <remarks>That run isn't enough for a test that asks for a search with its own attribute.</remarks>
    /// <param name="result">The result of the test's search. Any other result is returned unchanged.</param>
    /// <param name="stop">Cancels the operation.</param>
    /// <exception cref="ControlledTestException">The process of the test ended without a result.</exception>
    public async Task<ControlledResult> RunUnsearchedAsync(ControlledResult result, CancellationToken stop)
    {
        if (result is not { NotSearched: { } why, HasRunNormally: false } || TestFrameworks.IsSkip(why))
        {
            return result;
        }

        var request = new WorkerRequest(AssemblyPath) { Test = result.Test, Settings = Settings };
        var run = await _worker.RunAsync(
            request with { Omission = Omission.Scheduler, PlainTime = MaxUnsearchedTime }, onProgress: null, stop);
        return run switch
        {
            { NotSearched: { } skip } when TestFrameworks.IsSkip(skip) => result with { NotSearched = skip },
            { FirstFailure: { } failure } => result with { HasRunNormally = true, NormalFailure = failure },
            { Executions: > 0 } when Find(result.Test) is { IsMarked: true } => result with
            {
                Gap = $"it has [Simulated], but can't be searched. {why} Change the test, or accept a single run: "
                    + "use your framework's ordinary attribute instead of [Simulated]",
            },
            { Executions: > 0 } => result with { HasRunNormally = true },
            _ => result with
            {
                Gap = $"it can be neither searched nor run once by the race finder. {why} "
                    + "Change the test, or run it without the race finder",
            },
        };
    }

    /// <summary>
    /// Runs a test under all schedules until one fails, leaving out those that are equivalent to another one. Threads
    /// may switch at each lock and at each use of a field of the test's own projects.
    /// </summary>
    /// <param name="name">One of <see cref="Names"/>.</param>
    /// <param name="options">The maximum number of executions, and whether static fields are reset.</param>
    /// <param name="onProgress">Called at intervals; null for no callback.</param>
    /// <param name="stop">Cancels the operation.</param>
    /// <returns>The result, with <see cref="ControlledResult.All"/>.</returns>
    /// <exception cref="ControlledTestException">The process of the test ended without a result.</exception>
    public Task<ControlledResult> ExhaustAsync(
        string name,
        ScheduleOptions options,
        Action<WorkerProgress>? onProgress = null,
        CancellationToken stop = default) => SearchAsync(
            RequestFor(name, options with { FindsRaces = true, Escalates = false }) with
            {
                ExhaustiveMode = ExhaustiveMode.Classes,
            },
            onProgress,
            stop);

    /// <summary>Counts the schedules of a test, without stopping at failures.</summary>
    /// <param name="name">The test.</param>
    /// <param name="reduces">False to include equivalent schedules.</param>
    /// <param name="maxExecutions">The maximum number of executions.</param>
    internal async Task<AllSchedules> CountAsync(string name, bool reduces, int maxExecutions)
    {
        var options = new ScheduleOptions { Executions = maxExecutions, FindsRaces = true, Escalates = false };
        var request = RequestFor(name, options) with
        {
            ExhaustiveMode = reduces ? ExhaustiveMode.ClassesToTheEnd : ExhaustiveMode.AllToTheEnd,
        };
        return (await _worker.RunAsync(request)).All
            ?? throw new InvalidOperationException("The worker returned no schedule counts.");
    }

    /// <summary>Runs the same seeds in several processes, and counts the executions that were identical.</summary>
    internal async Task<SeedTraces> CompareAsync(string name, ScheduleOptions options, CancellationToken stop = default)
    {
        var request = RequestFor(name, options with { Escalates = false });
        List<ulong> seeds =
            [.. Enumerable.Range(0, options.Executions).Select(i => unchecked(options.Seed + (ulong)i))];
        return SeedTraces.Of(
            name, await RunAsync(seeds), await RunAsync(seeds), await RunAsync([.. Enumerable.Reverse(seeds)]));

        Task<WorkerAnswer> RunAsync(IReadOnlyList<ulong> inOrder) =>
            _worker.RunAsync(request with { Seeds = inOrder }, onProgress: null, stop);
    }

    /// <summary>Replays a schedule of a test in a fresh process.</summary>
    /// <param name="name">The test.</param>
    /// <param name="schedule">The schedule.</param>
    /// <param name="ranksCauses">Whether to search for the choice that decides the failure.</param>
    /// <param name="onDebuggee">
    /// Called with a message that names the process when it waits for a debugger; null not to wait for one.
    /// </param>
    /// <param name="stop">Cancels the operation.</param>
    /// <returns>The failure; null when the test passes.</returns>
    internal async Task<WorkerFailure?> ReplayAsync(
        string name, SimulationSchedule schedule, bool ranksCauses, Action<string>? onDebuggee, CancellationToken stop)
    {
        var request = RequestFor(name, schedule) with
        {
            RanksCauses = ranksCauses,
            WaitsForDebugger = onDebuggee is not null,
        };
        return (await _worker.RunAsync(request, OnProgress, stop)).Failure;

        void OnProgress(WorkerProgress progress) => onDebuggee?.Invoke(
            $"The test is waiting for a debugger. Attach a debugger to process {progress.Debuggee}. "
            + "The test stops at your breakpoints, and at the step that causes the failure.");
    }

    /// <summary>Runs the default search after a schedule has passed, since a wrong fix only moves a race.</summary>
    /// <remarks>The search also has the faults, the switches and the packages of the schedule.</remarks>
    internal Task<ControlledResult> SearchAgainAsync(
        TestPlace place, SimulationSchedule schedule, CancellationToken stop)
    {
        var recorded = new ExecutionPlan().For(schedule.Choices);
        var settings = Settings ?? (File.Exists(place.Settings) ? place.Settings : null);
        var options = new ScheduleOptions
        {
            Faults = recorded.Faults,
            FindsRaces = recorded.Fields,
            ResetsStatics = place.ResetsStatics,
        };
        return new ControlledTests(AssemblyPath, settings, _worker, Tests) { RacesIn = place.RacesIn }
            .SearchAsync(place.Name, options, onProgress: null, stop);
    }

    private WorkerRequest RequestFor(string name, SimulationSchedule schedule) => new(AssemblyPath)
    {
        Test = name,
        HasMachines = Find(name)?.HasMachines == true,
        Schedule = schedule.Write(),
        Settings = Settings ?? (File.Exists(schedule.Place?.Settings) ? schedule.Place.Settings : null),
        Seed = schedule.Seed,
        Escalates = schedule.Place?.Escalates == true,
        SearchesNearby = true,
        ResetsStatics = schedule.Place?.ResetsStatics == true,
        RacesIn = schedule.Place?.RacesIn ?? [],
        KnownRaces = _knownRaces,
    };

    private WorkerRequest RequestFor(string name, ScheduleOptions options)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(options.Executions, 1, nameof(options));
        if (Searches.OfCoyote.Contains(options.Strategy))
        {
            throw new ControlledTestException(
                $"{name} can't use {options.Strategy}, because Coyote doesn't schedule unmodified code or simulated "
                + "machines. Remove Strategy, or use the fast mode: CoyoteSimulation.Check, or [EtcdProperty] without "
                + "OnMachines.");
        }

        var listed = Find(name);
        if (options is { GivenExecutions: null, Time: null })
        {
            options = options with { GivenExecutions = listed?.Executions, Time = listed?.Time };
        }

        var escalates = options.Escalates;
        var time = options.Time ?? (escalates && options.GivenExecutions is null ? options.DefaultTime : null);
        return new WorkerRequest(AssemblyPath)
        {
            Test = name,
            Settings = Settings,
            Seed = options.Seed,
            Executions = options.GivenExecutions ?? (options.Time is null ? null : int.MaxValue),
            Time = time is null || options.TimeLeft < time ? options.TimeLeft : time,
            HasDefaultTime = options.Time is null && time is not null && !(options.TimeLeft < time),
            HasMachines = listed?.HasMachines == true,
            TimeLeft = options.TimeLeft,
            SharesWorker = options.SharesWorker && escalates,
            ShrinkTime = options.ShrinkTime,
            Escalates = escalates,
            Strategy = options.Strategy,
            Locks = options.SwitchesAtLocks,
            FindsRaces = options.FindsRaces,
            Faults = options.Faults,
            ResetsStatics = options.ResetsStatics,
            RacesIn = RacesIn,
            KnownRaces = _knownRaces,
        };
    }

    private ListedTest? Find(string name) => Tests.FirstOrDefault(test => test.Name == name);

    private static string FirstLine(string text) => text.Split('\n')[0].TrimEnd();

    /// <summary>Searches, and again with fresh static fields if the result depends on what executions leave.</summary>
    private async Task<ControlledResult> SearchAsync(
        WorkerRequest request, Action<WorkerProgress>? onProgress, CancellationToken stop)
    {
        var (result, answer, doubt) = await SearchOnceAsync(request, onProgress, stop);
        var fresh = request with { ResetsStatics = true, Time = request.Time ?? MaxRestartTime };
        if (doubt is not null && !request.ResetsStatics)
        {
            // The execution before a search has the complement of its seed.
            var (why, seed) = (doubt, answer.Failure is null ? ~request.Seed : request.Seed);
            (result, answer, doubt) = await SearchOnceAsync(fresh with { Seed = seed }, onProgress, stop);
            result = result with { Restart = doubt is null ? why : null };
        }

        if (doubt is null)
        {
            return result is { IsRed: false, NotSearched: null } && answer.FirstUse.Count > 0
                ? await SearchFirstUseAsync(request, result, answer, onProgress, stop)
                : result;
        }

        // Only a failure that a new process does not have is set aside: nothing could replay it.
        var first = answer.FirstSchedule is not { } schedule ? null
            : (await _worker.RunAsync(RequestFor(request.Test, SimulationSchedule.Read(schedule)), null, stop)).Failure;
        return first is not null
            ? result with { Failure = new ControlledFailure(first, Doubt: null), Seeds = null }
            : result with
            {
                Failure = null,
                Races = [],
                Gap = null,
                NotSearched = char.ToUpperInvariant(doubt[0]) + doubt[1..],
            };
    }

    /// <summary>
    /// After a search that has passed, pauses threads where they met only while static caches were still empty.
    /// </summary>
    private async Task<ControlledResult> SearchFirstUseAsync(
        WorkerRequest request,
        ControlledResult passed,
        WorkerAnswer before,
        Action<WorkerProgress>? onProgress,
        CancellationToken stop)
    {
        var unsearched = passed with
        {
            Explored = $"{passed.Explored}; static initialization was not tested (use --reset-statics)",
        };
        if (before.Assemblies > MaxAssembliesToReload || request.SharesWorker)
        {
            return unsearched;
        }

        request = request with
        {
            ResetsStatics = true,
            FirstUse = before.FirstUse,
            Executions = Math.Min(passed.Executions, ExecutionsOfFirstUse),
            Time = request.Time / 2,
        };
        var (result, answer, doubt) = await SearchOnceAsync(request, onProgress, stop);

        // Some code does not work in an assembly that can be unloaded.
        return doubt is not null || (result.NotSearched ?? answer.FirstFailure) is not null ? unsearched
            : result.Failure is null ? passed
            : result with { Seeds = null, Restart = "threads conflict during static initialization" };
    }

    /// <summary>Searches, and checks that a failure is not caused by the search itself.</summary>
    /// <returns>The result, the answer that it is made of, and why it can't be trusted; null if it can.</returns>
    private async Task<(ControlledResult Result, WorkerAnswer Answer, string? Doubt)> SearchOnceAsync(
        WorkerRequest request, Action<WorkerProgress>? onProgress, CancellationToken stop)
    {
        var answer = await _worker.RunAsync(request, onProgress, stop);
        var result = new ControlledResult(request.Test, answer.Executions, answer.Steps)
        {
            NotSearched = answer.NotSearched,
            Explored = answer.Explored,
            Untried = answer.Untried,
            DefaultTime = request.HasDefaultTime ? request.Time : null,
            Gap = answer.NotSearched is null ? answer.Gap : null,
            Advice = answer.Advice,
            Uncontrolled = answer.Uncontrolled,
            Races = answer.Races,
            Warnings = answer.Warnings,
            All = answer.All,
            Coverage = answer.Coverage,
            Seeds = request.SeedsUpTo(
                answer.Failure?.Seed ?? unchecked(request.Seed + (ulong)answer.Executions - 1),
                answer.Failure is { FollowsFromSeed: true }),
        };
        if (answer.Failure is not { } failure)
        {
            return (result, answer, answer is { NotSearched: null, FirstFailure: { } first }
                ? $"only the first execution of a process failed: {FirstLine(first)}"
                : null);
        }

        var diagnosis = failure.CanBeDiagnosed && !answer.PassesOnlyOnce
            ? await Diagnosis.OfAsync(_worker, request, failure, stop)
            : null;
        if (diagnosis is { IsLimit: true })
        {
            result = result with { NotSearched = diagnosis.Text, HasRunNormally = true, Races = [], Gap = null };
            return (result, answer, null);
        }

        var replay = RequestFor(request.Test, SimulationSchedule.Read(failure.Schedule));
        replay = replay with { SearchesNearby = replay.Escalates && failure.NeedsItsSchedule };
        var again = diagnosis == Diagnosis.FailsAnyway ? failure : (await _worker.RunAsync(replay, null, stop)).Failure;
        var differs = again is null ? "the test passed"
            : again.Hash != failure.Hash && again.Message != failure.Message
                ? $"the execution differed, and failed with: {FirstLine(again.Message).TrimEnd('.')}"
            : null;
        var built = failure.FailsAlways ? InstalledRuntime.MajorOf(AssemblyPath) : null;
        return (
            result with
            {
                Failure = new ControlledFailure(failure, differs) { Diagnosis = diagnosis?.Text },
                BuiltFor = built < Environment.Version.Major ? built : null,
            },
            answer,
            answer.PassesOnlyOnce ? $"the test passes only once in a process: {FirstLine(failure.Message)}"
            : again is null ? $"a failure was not reproduced in a new process: {FirstLine(failure.Message)}"
            : null);
    }
}
