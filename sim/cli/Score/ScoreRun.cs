using Vigil.Sim.Suites;
using Vigil.Sim.Sweeps;

namespace Vigil.Sim.Cli;

/// <summary>The limits of a scoring run.</summary>
/// <param name="Executions">The maximum number of executions per mutant.</param>
/// <param name="Workers">The number of worker processes.</param>
/// <param name="ShrinkSeconds">
/// The CPU time for shrinking the story of a detected mutant, in seconds; 0 for no story.
/// </param>
/// <param name="Timeout">The CPU time after which an execution counts as hung.</param>
internal sealed record ScoreLimits(int Executions, int Workers, int ShrinkSeconds, TimeSpan Timeout);

/// <summary>Distributes mutants to worker processes.</summary>
internal sealed class ScoreRun(ScoreFolder folder, string path, ScoreLimits limits)
{
    /// <summary>The exit codes of a process that got SIGINT or SIGTERM before it could handle them.</summary>
    private const int Interrupted = 130, Terminated = 143;

    private readonly object _gate = new();

    /// <summary>Determines which seeds reach which mutants; once for each build.</summary>
    /// <exception cref="InvalidOperationException">A law was broken without a mutant.</exception>
    public async Task<ReachMap> ExploreAsync(Action<string> onStep)
    {
        // A small budget is for a quick answer, which must not wait for all seeds.
        int[] explored = [.. SuiteCatalog.All.Select(suite => (int)Math.Min(suite.Executions, 2L * limits.Executions))];
        if (folder.ReadReach() is { } known && known.Runs.Values.SequenceEqual(explored))
        {
            return known;
        }

        onStep($"finding which seeds reach which mutant ({string.Join(", ", explored)} executions)");
        using var worker = Start(
            limits.Timeout, ["--explore", .. explored.Select(count => $"{count}")]);
        var (_, isHung) = await worker.ReadAsync();
        return worker.ExitCode == ExitCodes.Held && !isHung && folder.ReadReach() is { } map
            ? map
            : throw new InvalidOperationException($"The seeds could not be run: {worker.Errors}");
    }

    /// <summary>Tests mutants.</summary>
    /// <param name="mutants">The mutants, in the order to test them.</param>
    /// <param name="onResult">Called with each result, one call at a time.</param>
    public async Task TryAsync(IEnumerable<SourceMutant> mutants, Action<TrialResult> onResult)
    {
        var waiting = new Queue<SourceMutant>(mutants);
        await Task.WhenAll(Enumerable.Range(0, limits.Workers).Select(_ => WorkAsync()));

        async Task WorkAsync()
        {
            ScoreWorker? worker = null;
            while (Next() is { } mutant)
            {
                worker ??= Start(limits.Timeout);
                var (result, isAlive) = await TryAsync(worker, mutant);
                lock (_gate)
                {
                    onResult(result);
                }

                if (!isAlive)
                {
                    worker.Dispose();
                    worker = null;
                }
            }

            worker?.Dispose();
        }

        SourceMutant? Next()
        {
            lock (_gate)
            {
                return waiting.TryDequeue(out var next) ? next : null;
            }
        }
    }

    private async Task<(TrialResult Result, bool IsAlive)> TryAsync(ScoreWorker worker, SourceMutant mutant)
    {
        var begin = TimeProvider.System.GetTimestamp();
        worker.Send(mutant);
        var (line, isHung) = await worker.ReadAsync();
        if (line is not null)
        {
            var result = ScoreFolder.Parse<TrialResult>(line);
            if (result.Verdict != TrialVerdict.Killed || limits.ShrinkSeconds == 0)
            {
                return (result, true);
            }

            // Run the failure once more to get its story. If the mutant ends the process this time, it still counts
            // as detected.
            var (told, _) = await worker.ReadAsync();
            return told is null ? (result, false) : (ScoreFolder.Parse<TrialResult>(told), true);
        }

        // Ctrl-C and batch systems signal all processes of a job, and may reach this one later. That is no verdict.
        if (worker.ExitCode is ExitCodes.Stopped or Interrupted or Terminated)
        {
            throw new OperationCanceledException();
        }

        var how = isHung ? TrialResult.Watchdog
            : worker.ExitCode == ExitCodes.Hung || worker.Errors.Contains("OutOfMemory", StringComparison.Ordinal)
                ? TrialResult.Memory
            : worker.ExitCode == ExitCodes.Unusable
                ? throw new InvalidOperationException($"A worker process could not test mutants: {worker.Errors}")
            : TrialResult.Crash;
        var seconds = TimeProvider.System.GetElapsedTime(begin).TotalSeconds;
        return (TrialResult.Ended(mutant.Id, mutant.Key, how, 0, seconds), false);
    }

    private ScoreWorker Start(TimeSpan timeout, params IEnumerable<string> more) => new(
        folder, path, timeout,
        ["--executions", $"{limits.Executions}", "--shrink-seconds", $"{limits.ShrinkSeconds}", .. more]);
}
