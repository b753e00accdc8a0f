using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Suites;

namespace Vigil.Sim.Sweeps;

/// <summary>Records which seeds reach which mutants. Only those seeds can detect them.</summary>
/// <param name="Seeds">By suite and mutant, the first seeds that reach it, in ascending order.</param>
/// <param name="Runs">The number of seeds run for each suite, starting with seed 1.</param>
internal sealed record ReachMap(
    OrderedDictionary<string, SortedDictionary<int, List<ulong>>> Seeds, OrderedDictionary<string, int> Runs)
{
    /// <summary>
    /// The maximum number of seeds to keep per suite and mutant. A mutant reached this often will be reached by
    /// further seeds too.
    /// </summary>
    public const int MaxSeeds = 64;

    /// <summary>The seeds that reach a mutant in a suite; empty for none.</summary>
    public IReadOnlyList<ulong> Of(Suite suite, int mutant) =>
        Seeds.TryGetValue(suite.Name, out var mutants) && mutants.TryGetValue(mutant, out var seeds) ? seeds : [];

    /// <summary>Runs seeds of a suite without a mutant and records which mutants they reach.</summary>
    /// <param name="mutants">The switch.</param>
    /// <param name="last">The highest number of a mutant.</param>
    /// <param name="suite">The suite to run.</param>
    /// <param name="count">The number of seeds.</param>
    /// <param name="onRun">Called after each run.</param>
    /// <exception cref="InvalidOperationException">A law was broken without a mutant.</exception>
    public static SortedDictionary<int, List<ulong>> Explore(
        MutantSwitch mutants, int last, Suite suite, int count, Action onRun)
    {
        var seeds = new SortedDictionary<int, List<ulong>>();
        var reached = new bool[last + 1];
        mutants.Active = 0;
        mutants.Reached = reached;
        try
        {
            for (ulong seed = 1; seed <= (ulong)count; seed++)
            {
                Array.Clear(reached);
                var run = Setup.Widest(suite).Run(new RandomWalk(seed));
                if (run.Failure is { } failure)
                {
                    throw new InvalidOperationException(
                        $"Without any mutant, seed {seed} of {suite} violated {failure}");
                }

                Note(seeds, reached, seed);
                onRun();
            }
        }
        finally
        {
            mutants.Reached = null;
        }

        CheckCorpus(suite, onRun);
        return seeds;
    }

    /// <summary>An input that fails without a mutant would count as a detection of every mutant.</summary>
    private static void CheckCorpus(Suite suite, Action onRun)
    {
        foreach (var input in GuidedSweep.StoredCorpus().Where(input => input.Suite == suite))
        {
            if (Setup.Widest(suite).Run(new InputChooser(input)).Failure is { } failure)
            {
                throw new InvalidOperationException($"Without any mutant, the input {input} violates {failure}");
            }

            onRun();
        }
    }

    private static void Note(SortedDictionary<int, List<ulong>> seeds, bool[] reached, ulong seed)
    {
        for (var id = 0; id < reached.Length; id++)
        {
            if (!reached[id])
            {
                continue;
            }

            if (!seeds.TryGetValue(id, out var here))
            {
                seeds.Add(id, here = []);
            }

            if (here.Count < MaxSeeds)
            {
                here.Add(seed);
            }
        }
    }
}
