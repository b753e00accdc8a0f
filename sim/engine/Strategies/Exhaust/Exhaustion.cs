namespace Vigil.Sim.Engine;

/// <summary>
/// Runs an execution of every equivalence class of a small scope: depth first, with source sets and sleep sets.
/// </summary>
internal static class Exhaustion
{
    /// <summary>Runs the search.</summary>
    /// <param name="run">
    /// Runs one execution with the given choices, and returns its class and its failure; null for none.
    /// </param>
    /// <param name="maxExecutions">The maximum number of executions.</param>
    /// <param name="onExecution">
    /// Called after each completed execution with their number; returns false to end the search. Null for no
    /// callback.
    /// </param>
    /// <param name="stopsAtFailure">True to end the search with the first failing execution.</param>
    /// <param name="reduces">False to run every interleaving instead of one of each class, for tests.</param>
    /// <param name="branches">True to also try all values of choices other than steps; otherwise these are 0.</param>
    public static ExhaustResult Run(
        Func<ChoiceStream, (ulong Class, string? Failure)> run,
        int maxExecutions,
        Func<int, bool>? onExecution = null,
        bool stopsAtFailure = false,
        bool reduces = true,
        bool branches = false)
    {
        var path = new List<Node>();
        var classes = new HashSet<ulong>();
        var (executions, redundant, failures) = (0, 0, 0);
        ChoiceStream? failing = null;
        string? failure = null;
        do
        {
            var chooser = new ExhaustiveChooser(path, reduces, branches);
            var choices = new ChoiceStream(chooser);
            try
            {
                var (of, broken) = run(choices);
                executions++;
                classes.Add(of);
                if (broken is not null)
                {
                    failures++;
                    failing ??= choices;
                    failure ??= broken;
                }

                if (onExecution?.Invoke(executions) == false || (stopsAtFailure && failures > 0))
                {
                    break;
                }
            }
            catch (RedundantException)
            {
                redundant++;
            }

            if (reduces)
            {
                Races.AddTo(chooser.Steps, chooser.NotTaken);
            }

            Leave(path, chooser.Steps);
        }
        while (path.Count > 0 && executions < maxExecutions);
        return new ExhaustResult(executions, classes, redundant, failures, failure, failing?.Made, path.Count == 0);
    }

    /// <summary>Backtracks to the last node where something remains to be tried.</summary>
    private static void Leave(List<Node> path, IReadOnlyList<TakenStep> steps)
    {
        var touched = steps.Where(step => step.Node is not null).ToDictionary(
            step => step.Node ?? throw new InvalidOperationException(), step => step.Touched);
        while (path.Count > 0)
        {
            var node = path[^1];
            if (node.Answers == 0)
            {
                node.Done[node.Chosen] = touched.GetValueOrDefault(node) ?? [];
            }

            if (node.ChooseNext())
            {
                return;
            }

            path.RemoveAt(path.Count - 1);
        }
    }
}
