using System.Reflection;
using Vigil.Sim.Control.Races;
using Vigil.Sim.Control.Workers;
using Vigil.Sim.Framework;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Control;

/// <summary>The unmodified tests of an assembly. Each is run under many schedules.</summary>
/// <remarks>
/// The tests run in separate processes in the controlled framework, which is built if it is missing. Thread-safe.
/// </remarks>
internal sealed class ControlledTests
{
    /// <summary>
    /// The time for a second search with fresh static fields, which is slow, if the first had no limit.
    /// </summary>
    private static readonly TimeSpan MaxRestartTime = TimeSpan.FromSeconds(30);

    private readonly IReadOnlyList<string> _knownRaces;
    private readonly string _path;
    private readonly Worker _worker;

    private ControlledTests(string path, Worker worker, IReadOnlyList<string> names)
    {
        _knownRaces = KnownRaces.Read(path);
        _path = path;
        _worker = worker;
        Names = names;
    }

    /// <summary>The names of the tests, with the arguments of theories. Skipped tests are left out.</summary>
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
    /// <param name="stop">Cancels the operation.</param>
    /// <exception cref="FrameworkException">The controlled framework can't be built.</exception>
    /// <exception cref="ControlledTestException">The assembly can't be read.</exception>
    public static async Task<ControlledTests> OpenAsync(
        string path, Action<string>? onStep = null, bool lists = true, CancellationToken stop = default)
    {
        path = Path.GetFullPath(path);
        if (!File.Exists(path))
        {
            throw new ControlledTestException($"{path} does not exist. Build the tests first, and name their .dll.");
        }

        try
        {
            AssemblyName.GetAssemblyName(path);
        }
        catch (BadImageFormatException)
        {
            throw new ControlledTestException(
                $"{path} is not an assembly. Build the tests, and name their .dll, as in bin/Debug/net10.0.");
        }

        var framework = await ControlledFramework.GetAsync(InstalledRuntime.For(path), onStep, stop);
        var worker = new Worker(framework.Host);
        if (!lists)
        {
            return new ControlledTests(path, worker, []);
        }

        var answer = await worker.RunAsync(new WorkerRequest(path), onProgress: null, stop);
        return new ControlledTests(path, worker, answer.Tests);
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
        var request = RequestFor(name, options);
        var (result, restart) = await SearchOnceAsync(request, onProgress, stop);
        if (restart is not var (why, seed))
        {
            return result;
        }

        if (!request.ResetsStatics)
        {
            request = request with { ResetsStatics = true, Seed = seed, Time = request.Time ?? MaxRestartTime };
            (result, restart) = await SearchOnceAsync(request, onProgress, stop);
        }

        return restart is null
            ? result with { Restart = why }
            : result with { Failure = null, Races = [], NotSearched = $"{char.ToUpperInvariant(why[0])}{why[1..]}" };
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
    public async Task<ControlledResult> ExhaustAsync(
        string name,
        ScheduleOptions options,
        Action<WorkerProgress>? onProgress = null,
        CancellationToken stop = default)
    {
        var request =
            RequestFor(name, options with { FindsRaces = true }) with { ExhaustiveMode = ExhaustiveMode.Classes };
        return (await SearchOnceAsync(request, onProgress, stop)).Result;
    }

    /// <summary>Counts the schedules of a test, without stopping at failures.</summary>
    /// <param name="name">The test.</param>
    /// <param name="reduces">False to include equivalent schedules.</param>
    /// <param name="maxExecutions">The maximum number of executions.</param>
    internal async Task<AllSchedules> CountAsync(string name, bool reduces, int maxExecutions)
    {
        var request = RequestFor(name, new ScheduleOptions { Executions = maxExecutions, FindsRaces = true }) with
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
            $"The test waits for a debugger: attach one to process {progress.Debuggee}. It stops at your breakpoints, "
            + "and at the step that decides the failure.");
    }

    private WorkerRequest RequestFor(string name, SimulationSchedule schedule) => new(_path)
    {
        Test = name,
        Schedule = schedule.Write(),
        Seed = schedule.Seed,
        Escalates = schedule.Place?.Escalates == true,
        SearchesNearby = schedule.Place?.Escalates == true,
        ResetsStatics = schedule.Place?.ResetsStatics == true,
        RacesIn = schedule.Place?.RacesIn ?? [],
        KnownRaces = _knownRaces,
    };

    private WorkerRequest RequestFor(string name, ScheduleOptions options)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(options.Executions, 1, nameof(options));
        var escalates = options.Escalates && !options.OverridesDefaults;
        return new WorkerRequest(_path)
        {
            Test = name,
            Seed = options.Seed,
            Executions = options.GivenExecutions ?? (options.Time is null ? null : int.MaxValue),
            Time = options.Time ?? (escalates && options.GivenExecutions is null ? ScheduleOptions.TimeDefault : null),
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

    /// <summary>Searches, and checks that a failure is not caused by the search itself.</summary>
    /// <returns>The result; if it can't be trusted, also the reason and the first seed for another search.</returns>
    private async Task<(ControlledResult Result, (string Why, ulong Seed)? Restart)> SearchOnceAsync(
        WorkerRequest request, Action<WorkerProgress>? onProgress, CancellationToken stop)
    {
        var answer = await _worker.RunAsync(request, onProgress, stop);
        var result = new ControlledResult(request.Test, answer.Executions, answer.Steps)
        {
            NotSearched = answer.NotSearched,
            Explored = answer.Explored,
            Uncontrolled = answer.Uncontrolled,
            Races = answer.Races,
            Warnings = answer.Warnings,
            All = answer.All,
            Seeds = request.SeedsUpTo(
                answer.Failure?.Seed ?? unchecked(request.Seed + (ulong)answer.Executions - 1),
                answer.Failure is { FollowsFromSeed: true }),
        };
        if (answer.Failure is not { } failure)
        {
            // The execution before a search has the complement of its seed.
            return (result, answer is { NotSearched: null, FirstFailure: { } first }
                ? ($"only the first execution of a process failed: {FirstLine(first)}", ~request.Seed)
                : null);
        }

        var plainly = request with { RunsPlainly = true, Escalates = false, FindsRaces = false, ResetsStatics = false };
        var passesPlainly = failure.FailsAlways && (await _worker.RunAsync(plainly, null, stop)).FirstFailure is null;
        var replay = RequestFor(request.Test, SimulationSchedule.Read(failure.Schedule));
        replay = replay with { SearchesNearby = replay.Escalates && failure.NeedsItsSchedule };
        var again = (await _worker.RunAsync(replay, null, stop)).Failure;
        var doubt = again is null ? "the test passed"
            : again.Hash != failure.Hash && again.Message != failure.Message
                ? $"the execution differed, and failed with: {FirstLine(again.Message).TrimEnd('.')}"
            : null;

        // Names that follow from the seeds may have met the files of an earlier run, which used the same seeds.
        return (
            result with { Failure = new ControlledFailure(failure, doubt) },
            passesPlainly ? ($"the test passes by itself, but fails under every schedule: {FirstLine(failure.Message)}",
                (ulong)Random.Shared.NextInt64())
            : again is null ? ($"a failure did not repeat in a new process: {FirstLine(failure.Message)}", request.Seed)
            : null);
    }

    private static string FirstLine(string text) => text.Split('\n')[0].TrimEnd();
}
