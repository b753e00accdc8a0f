using System.CommandLine;
using System.Globalization;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Suites;
using Vigil.Sim.Sweeps;

namespace Vigil.Sim.Cli;

/// <summary>
/// <c>sim score-worker</c>: runs in the mutated build, reads the numbers of mutants to test, and prints the results.
/// Started by <c>sim score</c>, which kills it when it stops printing.
/// </summary>
internal static class ScoreWorkerCommand
{
    public const string Name = "score-worker";

    /// <summary>The heartbeat that is printed during work.</summary>
    public const string Alive = ".";

    private static readonly TimeSpan Between = TimeSpan.FromMilliseconds(500);

    private static readonly Option<string> Folder = new("--folder") { Required = true };
    private static readonly Option<int> Executions = new("--executions") { Required = true };
    private static readonly Option<int> Shrink = new("--shrink-seconds") { Required = true };
    private static readonly Option<int[]> Explore = new("--explore") { AllowMultipleArgumentsPerToken = true };

    public static Command Create()
    {
        var command = new Command(Name, "A worker process of `score`.") { Folder, Executions, Shrink, Explore };
        command.Hidden = true;
        command.SetAction(Run);
        return command;
    }

    private static int Run(ParseResult parsed)
    {
        if (MutantSwitch.Find() is not { } mutants)
        {
            return SearchOptions.ReportError(
                "This build contains no mutants. Run `score` to create a build with mutants.");
        }

        var folder = new ScoreFolder(parsed.GetRequiredValue(Folder));
        if (parsed.GetValue(Explore) is { Length: > 0 } runs)
        {
            return ExploreAll(mutants, folder, runs);
        }

        if (folder.ReadReach() is not { } reach)
        {
            return SearchOptions.ReportError($"{folder.Reach} is from a different build.");
        }

        var budget = new TrialBudget(
            parsed.GetRequiredValue(Executions),
            TimeSpan.FromSeconds(parsed.GetRequiredValue(Shrink)));
        var trial = new Trial(mutants, reach, budget, static () => Environment.CpuUsage.TotalTime);
        var pulse = Pulse();
        while (Console.ReadLine()?.Split(' ') is [var id, var key])
        {
            try
            {
                // The parent bounds this whole process, because a mutant can also overflow the stack.
                var number = int.Parse(id, CultureInfo.InvariantCulture);
                Watchdog.Within(new(StepTime: TimeSpan.Zero), () => trial.Run(number, key, pulse, Print));
            }
            catch (OutOfMemoryException)
            {
                // The state of this process is unusable after a hang.
                return ExitCodes.Hung;
            }
        }

        return ExitCodes.Held;

        static void Print(TrialResult result) => Console.WriteLine(ScoreFolder.Text(result));
    }

    private static int ExploreAll(MutantSwitch mutants, ScoreFolder folder, int[] runs)
    {
        var last = folder.ReadCatalog().Max(mutant => mutant.Id);
        var pulse = Pulse();
        var seeds = new OrderedDictionary<string, SortedDictionary<int, List<ulong>>>();
        var counts = new OrderedDictionary<string, int>();
        foreach (var (index, suite) in SuiteCatalog.All.Index())
        {
            seeds[suite.Name] = ReachMap.Explore(mutants, last, suite, runs[index], pulse);
            counts[suite.Name] = runs[index];
        }

        folder.WriteReach(new ReachMap(seeds, counts));
        return ExitCodes.Held;
    }

    /// <summary>Creates a callback for each execution that prints a heartbeat periodically.</summary>
    private static Action Pulse()
    {
        var last = TimeProvider.System.GetTimestamp();
        return () =>
        {
            if (TimeProvider.System.GetElapsedTime(last) >= Between)
            {
                last = TimeProvider.System.GetTimestamp();
                Console.WriteLine(Alive);
            }
        };
    }
}
