using Vigil.Sim.Engine;

namespace Vigil.Sim.Cli;

/// <summary>Searches a small program for its bug.</summary>
internal static class ProgramSearch
{
    /// <summary>
    /// The number of executions until the bug was found, including the failing one; null if the maximum was not
    /// enough.
    /// </summary>
    public static int? Find(Func<Threads, Task> program, ISearch search, ulong seed, int maxExecutions)
    {
        // The seeds are far apart, so that two searches share no execution.
        var executions = OneWorker.Instance.InOrder(
            search, maxExecutions, place => StepId.Mix(seed, (ulong)place), Run, static one => one.Choices);
        return executions.Select(static one => one.FoundAt).FirstOrDefault(static found => found is not null);

        (int? FoundAt, IReadOnlyList<Choice> Choices) Run(int place, IChooser chooser)
        {
            var choices = new ChoiceStream(chooser);
            return (Threads.Run(program, choices).Failure is null ? null : place + 1, choices.Made);
        }
    }
}
