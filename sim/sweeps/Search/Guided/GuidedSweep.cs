using Vigil.Seams;
using Vigil.Sim.Engine;
using Vigil.Sim.Suites;

namespace Vigil.Sim.Sweeps;

/// <summary>The result of a guided search.</summary>
/// <param name="Executions">The number of executions of each suite.</param>
/// <param name="Elapsed">How long it took.</param>
/// <param name="Failure">The last execution, if it broke a law.</param>
internal sealed record GuidedResult(
    Dictionary<Suite, int> Executions, TimeSpan Elapsed, (Input Input, SuiteRun Run)? Failure);

/// <summary>Runs a guided search until a law is broken or the budget is spent.</summary>
internal static class GuidedSweep
{
    /// <summary>The inputs that a search begins with, unless it is given others.</summary>
    public static IReadOnlyList<Input> StoredCorpus()
    {
        var stream = typeof(GuidedSweep).Assembly.GetManifestResourceStream("corpus");
        using var reader = new StreamReader(stream ?? throw Invariant.Unreachable("The corpus is not embedded."));
        return Input.ParseAll(reader.ReadToEnd());
    }

    /// <summary>Runs the search.</summary>
    /// <param name="search">The search, which has not begun. Its coverage is complete afterwards.</param>
    /// <param name="loop">The first seed, the limits and the workers.</param>
    /// <param name="mutant">The deliberate bug to switch on.</param>
    public static GuidedResult Run(GuidedSearch search, SearchLoop loop, string mutant)
    {
        var executions = new Dictionary<Suite, int>();
        (Input, SuiteRun)? failure = null;
        var elapsed = (loop with { Search = search }).Run(
            (chooser, _, _) => Execute((InputChooser)chooser, mutant),
            (ended, _) =>
            {
                executions[ended.Input.Suite] = executions.GetValueOrDefault(ended.Input.Suite) + 1;
                failure = ended.Run.Holds ? null : (ended.Input, ended.Run);
                return failure is null;
            });
        search.EndRound();
        return new GuidedResult(executions, elapsed, failure);
    }

    private static Ended Execute(InputChooser chooser, string mutant) => new(chooser.Input, chooser.Run(mutant));

    private sealed record Ended(Input Input, SuiteRun Run) : IExecution
    {
        public IReadOnlyList<Choice> Choices => Run.Choices;

        public ulong Hash => Run.Hash;

        public (int, int) Size => Run.Size;
    }
}
