using System.Globalization;
using System.Text;
using Vigil.Sim.Engine.Choices;
using Vigil.Sim.Engine.Schedules;
using Vigil.Sim.Strategies;

namespace Vigil.Sim.Harness.Suites.Raft;

/// <summary>Formats a failure: the law, the shortest trace found, and the command to replay it.</summary>
internal static class RaftFailure
{
    private const int ShrinkMax = 3_000;

    /// <summary>Limits the trace, because a cluster that never settles repeats itself indefinitely.</summary>
    private const int LinesMax = 2_000;

    /// <summary>Shrinks an execution while the same law stays broken, and records the trace of the result.</summary>
    public static RaftReport Shrink(RaftReport failure, RaftScope scope, RaftLaw law, Func<bool>? isOver = null)
    {
        var limits = new ShrinkLimits { ExecutionsMax = ShrinkMax, IsOver = isOver };
        var smallest = new Shrinker<RaftReport>(failure, Fails, limits).Shrink();
        return RaftSweep.Replay(smallest.Choices, scope with { KeepsTrace = true });

        RaftReport? Fails(RaftReport _, IChooser chooser)
        {
            var report = RaftExecution.Run(new ChoiceStream(chooser), scope);
            return report.Breaks(law) ? report : null;
        }
    }

    /// <param name="failure">The failing execution.</param>
    /// <param name="options">The options of the search that found it.</param>
    /// <param name="seed">The seed of the execution.</param>
    /// <param name="mutant">The mutant that was active in the nodes; empty for none.</param>
    /// <param name="program">The command that runs the simulator.</param>
    public static string Write(
        RaftReport failure, RaftSweepOptions options, ulong seed, string mutant, string program = "vigil-sim")
    {
        var law = options.Law ?? failure.Violations[0].Law;
        var report = Shrink(failure, options.Scope, law);
        var violation = report.Violations.First(violation => violation.Law == law);
        var text = new StringBuilder();
        text.Append(CultureInfo.InvariantCulture, $"BROKEN  {law.Name}: {law.Guarantee}\n");
        text.Append(CultureInfo.InvariantCulture, $"        {violation.Message}\n");
        text.Append(CultureInfo.InvariantCulture, $"        seed 0x{seed:x}, {failure.Choices.Count} choices, ");
        text.Append(CultureInfo.InvariantCulture, $"shrunk to {report.Choices.Count}\n\n");
        var number = 0;
        foreach (var line in report.Trace)
        {
            number++;
            if (number <= LinesMax || line.StartsWith("BROKEN", StringComparison.Ordinal))
            {
                text.Append(CultureInfo.InvariantCulture, $"{number,5}  {line}\n");
            }

            if (line == $"BROKEN  {law}")
            {
                break;
            }
        }

        // A strategy that learns from previous executions has to repeat all of them.
        var (first, count) = Searches.IsIndependent(options.Strategy) ? (seed, 1) : (options.Seed, options.Executions);
        text.Append(CultureInfo.InvariantCulture, $"\nTo reproduce it:\n  {program} raft");
        text.Append(CultureInfo.InvariantCulture, $" -n {count} --seed 0x{first:x} --members {options.Scope.Members}");
        text.Append(CultureInfo.InvariantCulture, $" --strategy {options.Strategy}");
        return text.Append(mutant.Length > 0 ? $" --mutant {mutant}" : "").Append('\n').ToString();
    }
}
