using Vigil.Sim.Control.Workers;
using Vigil.Sim.Framework;
using Vigil.Sim.Strategies;

namespace Vigil.Sim.Control;

/// <summary>The unmodified tests of an assembly that was built for xunit. Each is run under many schedules.</summary>
/// <remarks>
/// The tests run in separate processes in the controlled framework, which is built if it is missing. Thread-safe.
/// </remarks>
internal sealed class ControlledTests
{
    private readonly string _path;
    private readonly Worker _worker;

    private ControlledTests(string path, Worker worker, IReadOnlyList<string> names)
    {
        _path = path;
        _worker = worker;
        Names = names;
    }

    /// <summary>The names of the tests, with the arguments of theories. Skipped tests are left out.</summary>
    public IReadOnlyList<string> Names { get; }

    /// <summary>
    /// The package assemblies, without file extensions, that are searched for data races like the test's own
    /// projects. Set before a search, and to the same value for its replays.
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

        var framework = await ControlledFramework.GetAsync(onStep, stop);
        var worker = new Worker(framework.Host);
        if (!lists)
        {
            return new ControlledTests(path, worker, []);
        }

        var answer = await worker.RunAsync(new WorkerRequest(path), onProgress: null, stop);
        return new ControlledTests(path, worker, answer.Tests);
    }

    /// <summary>
    /// Runs a test under one schedule after another until it fails or the maximum is reached. A failure is shrunk,
    /// and then repeated in a fresh process, which rules out state left by earlier executions.
    /// </summary>
    /// <param name="name">One of <see cref="Names"/>.</param>
    /// <param name="executions">The maximum number of executions; at least 1.</param>
    /// <param name="seed">The seed of the first execution.</param>
    /// <param name="strategy">The search strategy.</param>
    /// <param name="switchesAtLocks">
    /// True to also switch threads before a free lock is entered. This finds failures that need a switch between two
    /// critical sections, and takes more steps.
    /// </param>
    /// <param name="findsRaces">
    /// True to also switch threads where the test's own projects use a field, and to report data races there.
    /// </param>
    /// <param name="faults">The faults to inject.</param>
    /// <param name="resetsStatics">
    /// True to load the test's assemblies anew for each execution, so that static fields start as in a new process.
    /// Takes much longer.
    /// </param>
    /// <param name="onProgress">Called at intervals with the number of executions so far; null for no callback.</param>
    /// <param name="stop">Cancels the operation.</param>
    /// <exception cref="ControlledTestException">The process of the test ended without a result.</exception>
    public async Task<ControlledResult> SearchAsync(
        string name,
        int executions = 1000,
        ulong seed = 1,
        Strategy strategy = Strategy.Random,
        bool switchesAtLocks = false,
        bool findsRaces = false,
        Faults faults = Faults.None,
        bool resetsStatics = false,
        Action<int>? onProgress = null,
        CancellationToken stop = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(executions, 1);
        var answer = await _worker.RunAsync(
            new WorkerRequest(_path)
            {
                Test = name,
                Seed = seed,
                Executions = executions,
                Strategy = strategy,
                Locks = switchesAtLocks,
                FindsRaces = findsRaces,
                Faults = faults,
                ResetsStatics = resetsStatics,
                RacesIn = RacesIn,
            },
            onProgress,
            stop);
        return await ToResultAsync(name, answer, stop);
    }

    /// <summary>
    /// Runs a test under all schedules until one fails, leaving out those that are equivalent to another one. Threads
    /// may switch at each lock and at each use of a field of the test's own projects.
    /// </summary>
    /// <param name="name">One of <see cref="Names"/>.</param>
    /// <param name="executionsMax">The maximum number of executions; at least 1.</param>
    /// <param name="resetsStatics">As in <see cref="SearchAsync"/>.</param>
    /// <param name="stop">Cancels the operation.</param>
    /// <returns>The result, with <see cref="ControlledResult.All"/>.</returns>
    /// <exception cref="ControlledTestException">The process of the test ended without a result.</exception>
    public async Task<ControlledResult> ExhaustAsync(
        string name, int executionsMax, bool resetsStatics = false, CancellationToken stop = default) =>
        await ToResultAsync(
            name, await ExhaustAsync(name, ExhaustiveMode.Classes, executionsMax, resetsStatics, stop), stop);

    /// <summary>Counts the schedules of a test, without stopping at failures.</summary>
    /// <param name="name">The test.</param>
    /// <param name="reduces">False to include equivalent schedules.</param>
    /// <param name="executionsMax">The maximum number of executions.</param>
    internal async Task<AllSchedules> CountAsync(string name, bool reduces, int executionsMax)
    {
        var which = reduces ? ExhaustiveMode.ClassesToTheEnd : ExhaustiveMode.AllToTheEnd;
        return (await ExhaustAsync(name, which, executionsMax, resetsStatics: false, default)).All
            ?? throw new InvalidOperationException("What was asked for is answered.");
    }

    /// <summary>Runs the same seeds in several processes, and counts the executions that were identical.</summary>
    internal async Task<SeedTraces> CompareAsync(
        string name, int executions, ulong seed, Strategy strategy, bool switchesAtLocks, CancellationToken stop)
    {
        List<ulong> seeds = [.. Enumerable.Range(0, executions).Select(i => unchecked(seed + (ulong)i))];
        return SeedTraces.Of(
            name, await RunAsync(seeds), await RunAsync(seeds), await RunAsync([.. Enumerable.Reverse(seeds)]));

        Task<WorkerAnswer> RunAsync(IReadOnlyList<ulong> inOrder) => _worker.RunAsync(
            new WorkerRequest(_path)
            {
                Test = name,
                Seed = seed,
                Executions = executions,
                Strategy = strategy,
                Locks = switchesAtLocks,
                Seeds = inOrder,
            },
            onProgress: null,
            stop);
    }

    private Task<WorkerAnswer> ExhaustAsync(
        string name, ExhaustiveMode which, int executionsMax, bool resetsStatics, CancellationToken stop)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(executionsMax, 1);
        var request = new WorkerRequest(_path)
        {
            Test = name,
            Executions = executionsMax,
            Locks = true,
            ExhaustiveMode = which,
            ResetsStatics = resetsStatics,
            RacesIn = RacesIn,
        };
        return _worker.RunAsync(request, onProgress: null, stop);
    }

    /// <summary>Creates the result of a search, and repeats its failure in a fresh process.</summary>
    private async Task<ControlledResult> ToResultAsync(string name, WorkerAnswer answer, CancellationToken stop)
    {
        if (answer.Failure is not { } failure)
        {
            return new ControlledResult(name, answer.Executions, answer.Steps, null, answer.Uncontrolled)
            {
                Races = answer.Races,
                All = answer.All,
            };
        }

        var again = await ReplayAsync(name, failure.Schedule, ranksCauses: false, stop);
        return new ControlledResult(
            name,
            answer.Executions,
            answer.Steps,
            new ControlledFailure(
                failure.Message,
                failure.Text,
                failure.Schedule,
                failure.FollowsFromSeed ? failure.Seed : null,
                again is null ? "the test passed"
                : again.Hash != failure.Hash ? $"the execution differed, and failed with: {again.Message}"
                : null)
            {
                Page = failure.Page,
            },
            answer.Uncontrolled)
        {
            Races = answer.Races,
            All = answer.All,
        };
    }

    /// <summary>Replays a schedule of a test in a fresh process.</summary>
    /// <returns>The failure; null when the test passes.</returns>
    internal async Task<WorkerFailure?> ReplayAsync(
        string name, string schedule, bool ranksCauses, CancellationToken stop)
    {
        var request = new WorkerRequest(_path)
        {
            Test = name,
            Schedule = schedule,
            RacesIn = RacesIn,
            RanksCauses = ranksCauses,
        };
        return (await _worker.RunAsync(request, onProgress: null, stop)).Failure;
    }
}

/// <summary>The result of searching a test.</summary>
/// <param name="Test">The name of the test.</param>
/// <param name="Executions">The number of executions, including the failing one.</param>
/// <param name="Steps">The total number of steps in them.</param>
/// <param name="Failure">The first failure; null when every execution passed.</param>
/// <param name="Uncontrolled">
/// What the test did that the search does not control, such as watching files; empty when it controlled everything.
/// </param>
internal sealed record ControlledResult(
    string Test, int Executions, long Steps, ControlledFailure? Failure, IReadOnlyList<string> Uncontrolled)
{
    /// <summary>
    /// Descriptions of the data races that were found, without duplicates; empty if none were found or searched for.
    /// </summary>
    public IReadOnlyList<string> Races { get; init; } = [];

    /// <summary>The result of running all schedules; null for a search.</summary>
    public AllSchedules? All { get; init; }
}

/// <summary>A failing execution of a test, after shrinking.</summary>
/// <param name="Message">What went wrong.</param>
/// <param name="Text">The failure, its seed and its story as text.</param>
/// <param name="Schedule">The schedule that replays it, as text.</param>
/// <param name="Seed">
/// The seed that repeats the original execution; null when the seed alone does not determine it.
/// </param>
/// <param name="Doubt">
/// Null when a fresh process had the same execution, otherwise how it differed: then it depends on something that
/// outlives an execution, such as a static field.
/// </param>
internal sealed record ControlledFailure(string Message, string Text, string Schedule, ulong? Seed, string? Doubt)
{
    /// <summary>The story as an HTML page.</summary>
    public required string Page { get; init; }

    /// <summary>The full report, including whether a fresh process had the same execution.</summary>
    /// <param name="page">The path of the file that has <see cref="Page"/>.</param>
    /// <param name="again">The commands that replay it, one per line.</param>
    public string Tell(string page, params IEnumerable<string> again)
    {
        var fresh = Doubt is null
            ? "the failure is the same in a new process"
            : $"not the same in a new process: {Doubt}. Some state outlives an execution, such as a static field or a "
                + "file. ResetsStatics, or --reset-statics, resets static fields for each execution.";
        return $"{Text}fresh     {fresh}\npage      {page}\n"
            + $"replay    {string.Join("\n          ", again)}";
    }
}
