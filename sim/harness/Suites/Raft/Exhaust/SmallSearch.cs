using Vigil.Sim.Harness.Instrumentation;

namespace Vigil.Sim.Harness.Suites.Raft.Exhaust;

/// <summary>Searches a small scope script by script, up to the first violation.</summary>
internal static class SmallSearch
{
    /// <summary>Searches by states, visiting each state once, and counts the classes or interleavings.</summary>
    /// <param name="scope">The scope.</param>
    /// <param name="mutant">The mutant to activate; null for none.</param>
    /// <param name="maxStates">The maximum number of states per script.</param>
    /// <param name="onState">Called for each new state with the number so far; null for none.</param>
    /// <param name="reduces">
    /// True to apply partial-order reduction and count classes; false to count interleavings without assuming any
    /// independence.
    /// </param>
    public static SmallResult States(
        SmallScope scope,
        string? mutant = null,
        long maxStates = long.MaxValue,
        Action<long>? onState = null,
        bool reduces = true)
    {
        using var bug = new ActiveMutant(mutant).SwitchOn();
        var before = 0L;
        return Each(scope, script =>
        {
            var result = StateSearch.Run(scope, script, done =>
            {
                onState?.Invoke(before + done);
                return done < maxStates;
            }, reduces);
            before += result.Visits;
            return result;
        });
    }

    /// <summary>Searches by executions, running one of each class from the initial state.</summary>
    /// <param name="scope">The scope.</param>
    /// <param name="mutant">The mutant to activate; null for none.</param>
    /// <param name="maxExecutions">The maximum number of executions per script.</param>
    /// <param name="onExecution">Called after each execution with the number so far; null for none.</param>
    public static SmallResult Executions(
        SmallScope scope,
        string? mutant = null,
        int maxExecutions = int.MaxValue,
        Action<long>? onExecution = null)
    {
        using var bug = new ActiveMutant(mutant).SwitchOn();
        var before = 0L;
        return Each(scope, script =>
        {
            var result = ClassSearch.Run(scope, script, maxExecutions, done => onExecution?.Invoke(before + done));
            before += result.Visits;
            return result;
        });
    }

    private static SmallResult Each(SmallScope scope, Func<SmallScript, SmallResult> search)
    {
        var all = new SmallResult();
        foreach (var script in scope.Scripts)
        {
            if (all.Violation is null)
            {
                all = all.With(search(script));
            }
        }

        return all;
    }
}
