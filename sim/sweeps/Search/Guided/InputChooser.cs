using Vigil.Seams;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Suites;

namespace Vigil.Sim.Sweeps;

/// <summary>Makes the choices of an input, and notes what the search needs to vary it.</summary>
internal sealed class InputChooser(Input input) : IChooser
{
    /// <summary>The scripts of most executions end within 2 to the power of this many steps.</summary>
    private const int StepBits = 14;

    private readonly OrderedDictionary<string, Site> _sites = new(StringComparer.Ordinal);
    private bool _isFollowed;

    /// <summary>The input.</summary>
    public Input Input => input;

    /// <summary>The branches that its execution reached; empty until that has ended.</summary>
    public ReachedBranch[] Reached { get; private set; } = [];

    /// <summary>The number of choices that its execution has asked for.</summary>
    public int Choices => _sites.Sum(static site => site.Value.Count);

    /// <summary>Runs its execution on this thread, and records what that reaches.</summary>
    public SuiteRun Run(string mutant)
    {
        SuiteRun? run = null;
        var steps = 1 << RandomWalk.At(input.Seed, input.Edits.Count, StepBits);
        var setup = Setup.Widest(input.Suite) with { Mutant = DeliberateBugs.Activate(mutant, input.Suite) };
        Reached = Branches.Record(() => run = setup.Run(this), steps);
        return run ?? throw Invariant.Unreachable("The execution did not run.");
    }

    /// <inheritdoc/>
    public int Choose(ChoiceKind kind, string site, int bound)
    {
        if (!_sites.TryGetValue(site, out var stream))
        {
            _sites.Add(site, stream = new Site(site, input));
        }

        return stream.Next(bound);
    }

    /// <inheritdoc/>
    public void Taken(Step step, IReadOnlyList<Footprint> touched)
    {
        if (!_isFollowed)
        {
            _isFollowed = true;
            Branches.Follow(step.Lane.Process.Scheduler);
        }
    }

    private sealed class Site(string name, Input input)
    {
        private readonly ulong _seed = Edit.HashOf(name, input.Seed);
        private readonly Edit[] _edits = [.. input.Edits.Where(edit => edit.Concerns(name)).Reverse()];

        public int Count { get; private set; }

        public int Next(int bound)
        {
            var index = Count++;
            foreach (var edit in _edits)
            {
                if (edit.Covers(index))
                {
                    return edit.Seed switch
                    {
                        Edit.Lowest => 0,
                        < 0 => Math.Max(0, bound + edit.Seed),
                        _ => RandomWalk.At(StepId.Mix(_seed, (ulong)edit.Seed), index, bound),
                    };
                }
            }

            return RandomWalk.At(_seed, index, bound);
        }
    }
}
