using System.Globalization;
using Spectre.Console;
using Vigil.Sim.Control;
using Vigil.Sim.Engine;
using Vigil.Sim.RaceFinder;

namespace Vigil.Sim.Cli;

/// <summary>
/// Searches several tests at once, and prints each verdict when it is there, above a line of progress.
/// </summary>
internal sealed class TestQueue(int count, TestSeeds? seeds)
{
    /// <summary>The time between two lines of progress where they can't be overwritten.</summary>
    private static readonly TimeSpan BetweenLines = TimeSpan.FromSeconds(30);

    /// <summary>The line of progress says how long a test has been silent, from this time on.</summary>
    private static readonly TimeSpan SlowExecution = TimeSpan.FromSeconds(5);

    private static readonly bool IsTerminal =
        !Console.IsErrorRedirected && !Console.IsOutputRedirected && AnsiConsole.Profile.Capabilities.Ansi;

    private readonly List<TestVerdict> _verdicts = [];
    private readonly Dictionary<string, (WorkerProgress Progress, long Since)> _running = [];
    private readonly object _gate = new();
    private long _printed = TimeProvider.System.GetTimestamp();

    /// <summary>Searches tests until all have ended, or until they are stopped.</summary>
    /// <param name="tests">The names of the tests, in the order in which they begin.</param>
    /// <param name="workers">The number of tests at once.</param>
    /// <param name="search">Searches a test, and reports its progress.</param>
    /// <param name="format">Returns the text to print for a verdict.</param>
    /// <param name="seeds">Writes the commands of failures; null if failures are neither saved nor told.</param>
    /// <param name="stop">Stops the searches that run; no others begin.</param>
    /// <returns>The verdicts of the tests that have begun, ordered by name.</returns>
    public static async Task<IReadOnlyList<TestVerdict>> RunAsync(
        IReadOnlyList<string> tests,
        int workers,
        Func<string, Action<WorkerProgress>, Task<ControlledResult>> search,
        Func<TestVerdict, string> format,
        TestSeeds? seeds,
        CancellationToken stop)
    {
        var queue = new TestQueue(tests.Count, seeds);
        var second = TimeSpan.FromSeconds(1);
        await using var ticks = TimeProvider.System.CreateTimer(_ => queue.Show(), null, second, second);
        await Parallel.ForEachAsync(
            tests.TakeWhile(_ => !stop.IsCancellationRequested),
            new ParallelOptions { MaxDegreeOfParallelism = workers },
            async (test, _) =>
            {
                var verdict = await queue.SearchAsync(test, search);
                queue.Add(verdict, format(verdict));
            });
        Console.Error.Write(IsTerminal ? "\r\e[K" : "");
        return [.. queue._verdicts.OrderBy(static one => one.Result.Test, StringComparer.Ordinal)];
    }

    /// <summary>Describes the progress of a test.</summary>
    /// <param name="test">The name of the test.</param>
    /// <param name="progress">Its last report.</param>
    /// <param name="age">The time since that report.</param>
    public static string Describe(string test, WorkerProgress progress, TimeSpan age)
    {
        var name = test.Split('(')[0].Split('.')[^1];
        return progress.IsShrinking ? $"shrinking {name}"
            : string.Create(CultureInfo.InvariantCulture, $"{progress.Executions:n0} executions of {name}")
                + (age < SlowExecution ? "" : $", and the next has run for {(int)age.TotalSeconds} s");
    }

    private async Task<TestVerdict> SearchAsync(
        string test, Func<string, Action<WorkerProgress>, Task<ControlledResult>> search)
    {
        var begin = TimeProvider.System.GetTimestamp();
        var progress = new WorkerProgress(0);
        (string? Path, string? BySeed) unshrunk = default;
        Show(test, progress);
        try
        {
            var result = await search(test, OnProgress);
            if (result.Failure is null && unshrunk.Path is { } path)
            {
                // It was a limit of the search, or it did not repeat.
                File.Delete(path);
            }

            return TestVerdict.Of(result, Took()) with
            {
                BySeed = result.IsRed ? seeds?.CommandFor(test, result.Seeds) : null,
            };
        }
        catch (ControlledTestException failure)
        {
            return Ended(Outcome.Unfinished, failure.Message.TrimEnd());
        }
        catch (OperationCanceledException)
        {
            return Ended(
                Outcome.Stopped, progress.IsShrinking ? "The last execution failed, and was being shrunk." : null);
        }

        void OnProgress(WorkerProgress now)
        {
            if (now.Found is { } found && seeds is not null)
            {
                unshrunk = (TestVerdict.SaveSchedule(test, found.Schedule), seeds.CommandFor(test, found.Seeds));
                lock (_gate)
                {
                    Console.Error.Write((IsTerminal ? "\r\e[K" : "")
                        + FailureSections.Section("found", $"{test}: {found.Message.Split('\n')[0]}")
                        + FailureSections.Section("saved", unshrunk.Path ?? "")
                        + FailureSections.BySeed(unshrunk.BySeed));
                }
            }

            Show(test, progress = now);
        }

        TimeSpan Took() => TimeProvider.System.GetElapsedTime(begin);

        TestVerdict Ended(Outcome outcome, string? message) =>
            new(new ControlledResult(test, progress.Executions, 0), outcome, Took())
            {
                Message = message,
                Unshrunk = unshrunk.Path,
                BySeed = unshrunk.BySeed,
            };
    }

    private void Add(TestVerdict verdict, string text)
    {
        lock (_gate)
        {
            _running.Remove(verdict.Result.Test);
            _verdicts.Add(verdict);
            Console.Error.Write(IsTerminal ? "\r\e[K" : "");
            Console.Write(text);
            _printed = TimeProvider.System.GetTimestamp();
        }
    }

    private void Show(string test, WorkerProgress progress)
    {
        lock (_gate)
        {
            _running[test] = (progress, TimeProvider.System.GetTimestamp());
            Show();
        }
    }

    private void Show()
    {
        lock (_gate)
        {
            if (_running.Count == 0)
            {
                return;
            }

            if (IsTerminal)
            {
                var line = Describe();
                Console.Error.Write($"\r{line[..Math.Clamp(AnsiConsole.Profile.Width - 1, 0, line.Length)]}\e[K");
            }
            else if (TimeProvider.System.GetElapsedTime(_printed) >= BetweenLines)
            {
                Console.Error.WriteLine(Describe());
                _printed = TimeProvider.System.GetTimestamp();
            }
        }
    }

    private string Describe() => string.Join("; ", _running
        .Select(static one =>
            Describe(one.Key, one.Value.Progress, TimeProvider.System.GetElapsedTime(one.Value.Since)))
        .Prepend(string.Create(CultureInfo.InvariantCulture, $"{_verdicts.Count:n0} of {count:n0} tests done")));
}
