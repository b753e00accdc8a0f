using System.CommandLine;
using System.Globalization;
using Vigil.Sim.Harness;
using Vigil.Sim.Strategies;
using Vigil.Sim.Suites;
using Vigil.Sim.Sweeps;

namespace Vigil.Sim.Cli;

/// <summary>Runs searches one after another, and prints the first failure or a summary.</summary>
/// <param name="parsed">The command line.</param>
/// <param name="searches">The searches; at least one.</param>
/// <param name="isVerbose">Whether the summary has tables of the coverage.</param>
internal sealed class SearchRun(ParseResult parsed, IReadOnlyList<SuiteSearch> searches, bool isVerbose)
{
    private readonly SweepTotals _sweep = new();
    private readonly RaftTotals _raft = new();
    private readonly List<(SuiteSearch Search, SearchResult Result)> _done = [];

    private int Executions => _done.Sum(static part => part.Result.Executions);

    private bool IsDefaultMix => searches.Count > 1;

    /// <summary>Saves, shrinks and prints the failure of a search.</summary>
    /// <param name="search">The search.</param>
    /// <param name="failure">The failing execution.</param>
    /// <param name="seed">Its seed.</param>
    /// <param name="execution">Its number, from 1.</param>
    /// <returns>The exit code.</returns>
    public static int Report(SuiteSearch search, SuiteRun failure, ulong seed, int execution) =>
        FailureFiles.Print(execution, failures => search.Report(failure, seed, failures));

    /// <summary>Runs the searches.</summary>
    /// <returns>The exit code.</returns>
    public int Run()
    {
        var cpuBefore = Environment.CpuUsage.TotalTime;
        foreach (var search in searches)
        {
            var exitCode = HangReport.Watch(parsed, () => Run(search), search);
            if (exitCode != ExitCodes.Held)
            {
                return exitCode;
            }
        }

        PrintSummary(Environment.CpuUsage.TotalTime - cpuBefore);
        return ExitCodes.Held;
    }

    private static string DescribeSystem(Setup setup) =>
        (setup.Members is [var members] ? $"{members} members" : "one server")
        + (setup.Scope == WorkloadProfiles.ReconnectScope ? ", reconnecting watches" : ", all features");

    private static string DescribeShare(string what, IEnumerable<SearchResult> results)
    {
        var all = results.Sum(static result => result.Executions);
        var ofCoyote = results.Sum(static result => result.Coyote is null ? 0 : result.Executions);
        return string.Create(
            CultureInfo.InvariantCulture, $"  {all,7:n0}  {what}; Coyote scheduled {100L * ofCoyote / all}%");
    }

    private static void PrintNextSteps()
    {
        Console.WriteLine();
        Console.WriteLine("Next steps:");
        Console.WriteLine($"  See a failure:       {ThisProgram.Name} run --mutant RepeatAfterSync");
        Console.WriteLine($"  Simulate a cluster:  {ThisProgram.Name} run --members 3 -n 500");
    }

    private int Run(SuiteSearch search)
    {
        var before = Executions;
        var result = Progress.Show(searches.Sum(static part => part.Loop.Executions), onProgress =>
        {
            var loop = search.Loop with { OnProgress = done => onProgress(before + done, 0) };
            return (search with { Loop = loop }).Run(Add);
        });
        _done.Add((search, result));
        _sweep.Elapsed += result.Elapsed;
        return result.Failure is { } failure ? Report(search, failure, result.Seed, Executions) : ExitCodes.Held;
    }

    private void Add(SuiteRun run)
    {
        _raft.Add(run);
        if (run.Setup.Suite is WorkloadSuite)
        {
            _sweep.Add(run);
        }
    }

    private void PrintSummary(TimeSpan cpu)
    {
        var (setup, loop) = searches[0];
        var subject = "";
        switch (setup.Suite)
        {
            case WorkloadSuite:
                PrintSweep(loop.Strategy, cpu);
                break;
            case RaftSuite:
                RaftTables.Print(_raft, Executions, _sweep.Elapsed);
                subject = $" of {RaftSuite.MembersOf(setup)} nodes";
                break;
            default:
                subject = $" of the suite {setup.Suite}";
                break;
        }

        PrintCoyote();
        var strategies = string.Join(", ", searches.Select(static search => search.Loop.Strategy).Distinct());
        var repeated = _done.Where(static part => part.Search.CheckEvery > 0)
            .Sum(static part => 1 + ((part.Result.Executions - 1) / part.Search.CheckEvery));
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"All properties passed in {Executions:n0} executions{subject} ({strategies}, from seed 0x{loop.Seed:x}), "
            + $"{_sweep.Elapsed.TotalSeconds:n1} s. {repeated:n0} were run twice, with the same result."));
        if (IsDefaultMix)
        {
            PrintNextSteps();
        }
    }

    private void PrintSweep(Strategy strategy, TimeSpan cpu)
    {
        if (_done.Count > 1)
        {
            Console.WriteLine("Executions:");
            foreach (var system in _done.GroupBy(static part => part.Search.Setup, static part => part.Result))
            {
                Console.WriteLine(DescribeShare(DescribeSystem(system.Key), system));
            }

            Console.WriteLine(DescribeShare("in total", _done.Select(static part => part.Result)));
        }

        Console.Write(WorkSummary.Write(_sweep));
        if (isVerbose)
        {
            SweepTables.Print(_sweep.Counts, _sweep.Coverage, _sweep.Elapsed, cpu, SweepTables.NothingBroken);
            StopTable.Print(_sweep.ToStop(strategy), _sweep.Elapsed, strategy);
        }
    }

    private void PrintCoyote()
    {
        if (IsDefaultMix && !isVerbose)
        {
            return;
        }

        foreach (var line in _done.SelectMany(static part => part.Result.Coyote?.Lines ?? []))
        {
            Console.WriteLine($"Coyote: {line}");
        }
    }
}
