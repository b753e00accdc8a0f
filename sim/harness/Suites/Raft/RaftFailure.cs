using Vigil.Sim.Engine.Choices;
using Vigil.Sim.Engine.Schedules;
using Vigil.Sim.Strategies;
using static Vigil.Sim.Testing.FailureSections;

namespace Vigil.Sim.Harness.Suites.Raft;

/// <summary>Formats a failure: the law, the shortest trace found, and the command to replay it.</summary>
internal static class RaftFailure
{
    private const int MaxShrink = 3_000;

    /// <summary>Limits the trace, because a cluster that never settles repeats itself indefinitely.</summary>
    private const int MaxLines = 2_000;

    /// <summary>Shrinks an execution while the same law stays broken, and records the trace of the result.</summary>
    public static RaftReport Shrink(RaftReport failure, RaftScope scope, RaftLaw law, Func<bool>? isOver = null)
    {
        var limits = new ShrinkLimits { MaxExecutions = MaxShrink, IsOver = isOver };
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
        var end = $"BROKEN  {law}";
        return Head([$"{law.Name}: {law.Guarantee}\n{violation.Message}"], seed, $"{options.Strategy}")
            + Section("mutant", mutant)
            + Section("shrunk", $"from {failure.Choices.Count} choices to {report.Choices.Count}")
            + Trace(
                [
                    .. report.Trace.TakeWhile(line => line != end).Append(end)
                        .Select(line => (line, line.StartsWith("BROKEN", StringComparison.Ordinal))),
                ],
                MaxLines)
            + BySeed(CommandFor(options, seed, mutant, program));
    }

    /// <summary>Formats what is told of a failure before it is shrunk.</summary>
    /// <inheritdoc cref="Write"/>
    public static string WriteFound(
        RaftReport failure, RaftSweepOptions options, ulong seed, string mutant, string program)
    {
        var violation = failure.Violations.First(one => options.Law is null || one.Law == options.Law);
        return Found(
            $"{violation.Law.Name}: {violation.Message}", path: null, CommandFor(options, seed, mutant, program));
    }

    private static string CommandFor(RaftSweepOptions options, ulong seed, string mutant, string program)
    {
        // A strategy that learns from previous executions has to repeat them.
        var first = Searches.IsIndependent(options.Strategy) ? seed : options.Seed;
        return $"{program} raft -n {unchecked(seed - first + 1)} --seed 0x{first:x} --members {options.Scope.Members} "
            + $"--strategy {options.Strategy}{(mutant.Length > 0 ? $" --mutant {mutant}" : "")}";
    }
}
