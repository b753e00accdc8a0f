using Vigil.Sim.Engine.Choices;
using Vigil.Sim.Strategies.Exhaust;

namespace Vigil.Sim.Harness.Suites.Raft.Exhaust;

/// <summary>Runs one execution of each equivalence class of a small scope, with the real nodes.</summary>
/// <remarks>
/// Between executions it only keeps the alternatives that remain to be explored. States are not compared; instead
/// <see cref="RaftOracle"/> checks every execution after each step, as in a sweep.
/// </remarks>
internal static class ClassSearch
{
    /// <summary>Explores one script of a scope, up to the first violation.</summary>
    /// <param name="scope">The scope.</param>
    /// <param name="script">One of its scripts.</param>
    /// <param name="maxExecutions">The maximum number of executions.</param>
    /// <param name="onExecution">Called after each execution with the number so far.</param>
    public static SmallResult Run(SmallScope scope, SmallScript script, int maxExecutions, Action<int> onExecution)
    {
        var ends = new HashSet<Fingerprint>();
        var known = new Dictionary<Fingerprint, Fingerprint>();
        RaftViolation? first = null;
        var result = Exhaustion.Run(
            Execute,
            maxExecutions,
            done =>
            {
                onExecution(done);
                return true;
            },
            stopsAtFailure: true,
            branches: true);
        return new SmallResult
        {
            Classes = (UInt128)result.Classes.Count,
            Ends = ends.Count,
            EndsHash = SmallResult.HashOf(ends),
            Visits = result.Executions,
            Others = result.Redundant,
            Violation = first,
            Trace = first is null ? [] : Recount(),
            IsComplete = result.IsComplete,
        };

        (ulong Class, string? Failure) Execute(ChoiceStream choices)
        {
            var cluster = new SmallCluster(scope, script, choices);
            cluster.Run();
            var violation = cluster.Violation;
            if (violation is null && ends.Add(cluster.End(known)))
            {
                violation = SmallEnd.Converge(cluster.Machines);
            }

            first ??= violation;
            return (cluster.Class, violation?.ToString());
        }

        List<string> Recount()
        {
            var trace = new List<string>();
            var choices = new ChoiceStream(new ReplayChooser(result.FailingChoices ?? [], isStrict: true));
            new SmallCluster(scope, script, choices) { Trace = trace }.Run();
            return trace;
        }
    }
}
