using System.Collections.Concurrent;
using System.Xml.Linq;
using Vigil.Sim.Control;
using Vigil.Sim.RaceFinder;
using Vigil.Sim.Sweeps;

namespace Vigil.Sim.Cli;

/// <summary>Searches the tests of <c>properties/threads</c> with concurrency mutants.</summary>
internal sealed class ThreadSafetyTests
{
    private const string Assembly = "Vigil.Properties.Threads";
    private const int ShortSearchExecutions = 100;
    private const int MaxTestsPerMutant = 8;

    private readonly ScoreFolder _folder;
    private readonly ScoreLimits _limits;
    private readonly ControlledTests _original;
    private readonly Lock _reporting = new();
    private readonly ConcurrentDictionary<string, ThreadCoverage> _coverage = new();

    /// <summary>The test that last killed a mutant of each member and file. It is tried first.</summary>
    private readonly ConcurrentDictionary<string, string> _lastKillers = new();

    private ThreadSafetyTests(ScoreFolder folder, ScoreLimits limits, ControlledTests original) =>
        (_folder, _limits, _original) = (folder, limits, original);

    private ScheduleOptions Search =>
        new() { Executions = _limits.Executions, ShrinkTime = TimeSpan.FromSeconds(_limits.ShrinkSeconds) };

    /// <summary>Builds the tests, and copies them next to the assemblies with the concurrency mutants.</summary>
    /// <exception cref="InvalidOperationException">The build failed.</exception>
    public static async Task<ThreadSafetyTests> OpenAsync(
        string root, ScoreFolder folder, ScoreLimits limits, Action<string> onStep)
    {
        onStep("building properties/threads");
        ScoreBuild.Build(root, Path.Combine("properties", "threads"));
        ScoreBuild.CopyWithMutants(root, Assembly, folder, folder.ConcurrencySources);
        var original = await ControlledTests.OpenAsync(folder.AssemblyOf(Assembly), onStep);
        return new ThreadSafetyTests(folder, limits, original);
    }

    /// <summary>Tests each mutant with the tests that cover its class.</summary>
    /// <param name="mutants">The concurrency mutants.</param>
    /// <param name="onResult">Called with each result, one call at a time.</param>
    /// <exception cref="InvalidOperationException">A test does not pass without a mutant.</exception>
    public async Task TryAsync(IReadOnlyList<SourceMutant> mutants, Action<TrialResult> onResult)
    {
        var parallel = new ParallelOptions { MaxDegreeOfParallelism = _limits.Workers };
        await Parallel.ForEachAsync(mutants.Count > 0 ? ListSmallTests() : [], parallel, MeasureCoverageAsync);
        await Parallel.ForEachAsync(mutants.SelectMany(FindTests).Distinct(), parallel, CheckOriginalAsync);
        await Parallel.ForEachAsync(mutants, parallel, async (mutant, stop) =>
        {
            var result = await TryAsync(mutant, stop);
            lock (_reporting)
            {
                onResult(result);
            }
        });
    }

    /// <summary>Leaves out the large tests, which start servers, use real threads, or repeat other tests.</summary>
    private IEnumerable<string> ListSmallTests() => _original.Tests
        .Where(static test => !test.Traits.Contains(KeyValuePair.Create("Size", "Large")))
        .Select(static test => test.Name);

    /// <summary>Prefers the tests that ran the mutated member beside another thread, and most of its class.</summary>
    private IEnumerable<string> FindTests(SourceMutant mutant)
    {
        var mutatedClass = mutant.Member.Split('.')[0];
        var covering =
            from test in _coverage.OrderBy(static test => test.Key, StringComparer.Ordinal)
            let members = test.Value.CountMembersOf(mutatedClass)
            where members > 0
            orderby test.Value.Members.Contains(mutant.Member) descending, members descending
            select test.Key;
        return covering.Take(MaxTestsPerMutant)
            .OrderByDescending(test => test == _lastKillers.GetValueOrDefault(mutant.Member))
            .ThenByDescending(test => test == _lastKillers.GetValueOrDefault(mutant.File));
    }

    private async ValueTask MeasureCoverageAsync(string test, CancellationToken stop)
    {
        var options = Search with { Executions = ShortSearchExecutions, SharesWorker = true };
        if ((await _original.SearchAsync(test, options, onProgress: null, stop)).Coverage is { } coverage)
        {
            _coverage[test] = coverage;
        }
    }

    private async ValueTask CheckOriginalAsync(string test, CancellationToken stop)
    {
        var result = await _original.SearchAsync(test, Search, onProgress: null, stop);
        if ((result.Failure?.Text ?? result.NotSearched) is { } cause)
        {
            throw new InvalidOperationException($"Without any mutant, {test} does not pass:\n{cause}");
        }
    }

    private async Task<TrialResult> TryAsync(SourceMutant mutant, CancellationToken stop)
    {
        var begin = TimeProvider.System.GetTimestamp();
        var mutated = await ControlledTests.OpenAsync(
            _original.AssemblyPath, lists: false, settings: WriteSettings(mutant), stop: stop);
        var trial = new TrialResult(mutant.Id, mutant.Key, TrialVerdict.NotReached, [], null, null, null, 0, 0, 0);
        foreach (var (test, options) in PlanSearches(mutant))
        {
            var (executions, cause, message) = await SearchAsync(mutated, test, options, stop);
            trial = trial with
            {
                Verdict = TrialVerdict.Survived,
                Executions = trial.Executions + executions,
                CpuSeconds = TimeProvider.System.GetElapsedTime(begin).TotalSeconds,
            };
            if (cause is not null)
            {
                _lastKillers[mutant.Member] = _lastKillers[mutant.File] = test;
                return trial with
                {
                    Verdict = TrialVerdict.Killed,
                    Laws = [cause],
                    Message = message,
                    Setup = "properties/threads",
                    Strategy = "Escalation",
                    Seed = Search.Seed,
                };
            }
        }

        return trial;
    }

    /// <summary>Most mutants fail early, so each of several tests first gets a short search.</summary>
    private IEnumerable<(string Test, ScheduleOptions Options)> PlanSearches(SourceMutant mutant)
    {
        var tests = FindTests(mutant).ToList();
        int[] lengths = tests.Count > 1 && _limits.Executions > ShortSearchExecutions
            ? [ShortSearchExecutions, _limits.Executions]
            : [_limits.Executions];
        return lengths.SelectMany(length => tests.Select(test => (test, Search with { Executions = length })));
    }

    /// <summary>Searches until the first failure. The score needs neither shrinking nor a replay.</summary>
    /// <returns>The cause is the name of the failed test, <see cref="TrialResult.Crash"/>, or null.</returns>
    private static async Task<(int Executions, string? Cause, string? Message)> SearchAsync(
        ControlledTests tests, string test, ScheduleOptions options, CancellationToken stop)
    {
        var name = test[(test.LastIndexOf('.') + 1)..];
        using var untilFound = CancellationTokenSource.CreateLinkedTokenSource(stop);
        WorkerProgress? found = null;
        try
        {
            var result = await tests.SearchAsync(test, options, OnProgress, untilFound.Token);
            return (result.Executions, result.Failure is null ? null : name, result.Failure?.Message);
        }
        catch (OperationCanceledException) when (found is { Found: { } failure })
        {
            return (found.Executions, name, failure.Message);
        }
        catch (ControlledTestException crash)
        {
            // The same search ends normally without the mutant.
            return (0, TrialResult.Crash, crash.Message);
        }

        void OnProgress(WorkerProgress progress)
        {
            if (progress.Found is not null)
            {
                found = progress;
                untilFound.Cancel();
            }
        }
    }

    private string WriteSettings(SourceMutant mutant)
    {
        var path = Path.Combine(_folder.Build, $"{mutant.Key}.runsettings");
        var variables = new XElement("EnvironmentVariables", new XElement("VIGIL_SCORE_MUTANT", mutant.Id));
        new XElement("RunSettings", new XElement("RunConfiguration", variables)).Save(path);
        return path;
    }
}
