using System.Globalization;
using Spectre.Console;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Strategies;
using Vigil.Sim.Suites;

namespace Vigil.Sim.Cli;

/// <summary>Compares estimates with the actual values in a scope whose classes are all known.</summary>
internal static class EstimateTable
{
    private const double Share = 0.99;
    private static readonly int[] Samples = [100, 300, 1000, 3000, 10_000, 30_000, 100_000, 300_000, 1_000_000];

    /// <summary>Prints the estimates after increasing numbers of executions, next to the actual values.</summary>
    /// <param name="scope">The scope to run.</param>
    /// <param name="mutants">The mutants that were active when the classes were counted.</param>
    /// <param name="truth">All classes of the scope.</param>
    /// <param name="strategy">The strategy that makes the choices; any but Coyote's.</param>
    /// <param name="executions">
    /// The number of executions to run. Those after an estimate show how often something new occurred.
    /// </param>
    public static void Print(
        Scope scope, ActiveMutant mutants, IReadOnlySet<ulong> truth, Strategy strategy, int executions)
    {
        var classes = Progress.Show(executions, onProgress => Sample(scope, mutants, strategy, executions, onProgress));
        var later = new HeldOut(classes);
        var rare = later.FirstBelow(1 - Share);
        var counts = new SpeciesCounts();
        var rows = new List<(CoverageEstimate Answer, double NewChance)>();
        int? reached = null;
        foreach (var one in classes)
        {
            counts.Add(one);
            reached ??= counts.Seen >= Share * truth.Count ? (int)counts.Executions : null;
            if (Array.IndexOf(Samples, (int)counts.Executions) >= 0 && counts.Executions <= executions / 2)
            {
                rows.Add((CoverageEstimate.Of(counts), later.NewChance((int)counts.Executions)));
            }
        }

        var table = CompareCommand.Wide(
            $"{scope.Name}, {strategy}",
            "seen",
            "total, at least",
            "actual",
            "error",
            "next is new",
            "measured",
            "until that is 1 %",
            "measured",
            "until 99 % are seen",
            "actual");
        foreach (var (answer, newChance) in rows)
        {
            table.AddRow(
                Number(answer.Executions),
                Number(answer.Seen),
                Number(answer.Total),
                Number(truth.Count),
                ((answer.Total / truth.Count) - 1).ToString("+0 %;-0 %;0 %", CultureInfo.InvariantCulture),
                Percent(answer.NewChance),
                Percent(newChance),
                Number(answer.ExecutionsToNewChance(1 - Share)),
                More(rare, executions / 2, answer),
                Number(answer.ExecutionsTo(Share)),
                More(reached, executions, answer));
        }

        AnsiConsole.Write(table);
    }

    private static ulong[] Sample(
        Scope scope, ActiveMutant mutants, Strategy strategy, int executions, Action<long, long> onProgress)
    {
        var broken = 0L;
        var all = OneWorker.Instance.InOrder(
            Searches.Create(strategy), executions, static place => (ulong)place, Run, static one => one.Choices);
        return [.. all.Select(static one => one.Class)];

        (ulong Class, IReadOnlyList<Choice> Choices) Run(int place, IChooser chooser)
        {
            var choices = new ChoiceStream(new OrderOnly(chooser));
            var (found, failure) = scope.Run(choices, mutants);
            broken += failure is null ? 0 : 1;
            onProgress(place + 1, broken);
            return (found, choices.Made);
        }
    }

    /// <summary>How many more executions were needed, or that it was more than were run.</summary>
    private static string More(int? reached, int looked, CoverageEstimate answer) => reached is { } at
        ? Number(at - answer.Executions)
        : $"> {Number(looked - answer.Executions)}";

    private static string Percent(double value) => value.ToString("0.00 %", CultureInfo.InvariantCulture);

    private static string Number(double? value) =>
        value is { } number ? Math.Max(0, number).ToString("n0", CultureInfo.InvariantCulture) : "unknown";
}
