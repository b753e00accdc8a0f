using Vigil.Sim.Harness;
using Vigil.Sim.Suites;

namespace Vigil.Sim.Sweeps;

/// <summary>An input that reached something new.</summary>
/// <param name="Input">The input.</param>
/// <param name="Choices">The number of its choices, and so about what it costs to run.</param>
/// <param name="At">The point at which it reached the branch that it stands for; null for none.</param>
internal sealed record Parent(Input Input, int Choices, (int Work, int Step)? At);

/// <summary>How often each branch was reached, with which pending work, and by which inputs.</summary>
internal sealed class BranchCoverage
{
    /// <summary>The weight of a branch that one execution reached.</summary>
    private const int Rarest = 1 << 16;

    /// <summary>Branches that were reached less often than this are about equally worth a fault.</summary>
    private const int Few = 10;

    private readonly int[] _counts = new int[Branches.All.Count];
    private readonly Dictionary<Suite, OfSuite> _suites = [];

    /// <summary>The inputs that were the first to reach a branch, with all that they reached.</summary>
    private readonly List<(Input Input, int[] Branches)> _first = [];

    /// <summary>Begins with the branches of the class constructors.</summary>
    public BranchCoverage() => Array.ForEach(Branches.Initialize(), branch => _counts[branch.Id]++);

    /// <summary>Whether a branch was reached.</summary>
    public bool Has(int branch) => _counts[branch] > 0;

    /// <summary>Adds an execution that has ended.</summary>
    public void Add(InputChooser ended)
    {
        if (!_suites.TryGetValue(ended.Input.Suite, out var suite))
        {
            _suites.Add(ended.Input.Suite, suite = new OfSuite(new ulong[_counts.Length], new Parent[_counts.Length]));
        }

        var (choices, isFirst) = (ended.Choices, false);
        foreach (var (id, pending, point) in ended.Reached)
        {
            isFirst |= _counts[id]++ == 0;
            if ((pending & ~suite.Pending[id]) != 0 || choices < suite.Parents[id]?.Choices)
            {
                suite.Pending[id] |= pending;
                suite.Parents[id] = new Parent(ended.Input, choices, point);
            }
        }

        if (isFirst)
        {
            _first.Add((ended.Input, [.. ended.Reached.Select(static branch => branch.Id)]));
        }
    }

    /// <summary>
    /// Picks a branch that a suite has reached, the rarer the likelier, and returns the last input that reached it with
    /// new pending work, or with fewer choices; null if there is none.
    /// </summary>
    /// <param name="searched">The suite.</param>
    /// <param name="below">Draws a number below a bound.</param>
    /// <param name="needsPoint">Whether only branches count that were reached at a point.</param>
    public Parent? PickParent(Suite searched, Func<int, int> below, bool needsPoint)
    {
        if (!_suites.TryGetValue(searched, out var suite))
        {
            return null;
        }

        var total = 0;
        for (var id = 0; id < _counts.Length; id++)
        {
            total += WeightOf(id);
        }

        for (int id = 0, left = total == 0 ? 0 : below(total); id < _counts.Length; id++)
        {
            if ((left -= WeightOf(id)) < 0)
            {
                return suite.Parents[id];
            }
        }

        return null;

        // To vary inputs, the rarest branches must outweigh the many common ones. Faults are worth trying at any.
        int WeightOf(int id) => suite.Parents[id] is not { } parent ? 0
            : !needsPoint ? Rarest / _counts[id] / (1 + (_counts[id] / Few))
            : parent.At is null ? 0
            : Rarest / (_counts[id] + Few);
    }

    /// <summary>Few inputs that together reach all branches that were reached; chosen greedily.</summary>
    public IReadOnlyList<Input> Corpus()
    {
        var (corpus, covered) = (new List<Input>(), new bool[_counts.Length]);
        while (_first.Count > 0 && _first.MaxBy(one => New(one.Branches)) is var best && New(best.Branches) > 0)
        {
            corpus.Add(best.Input);
            Array.ForEach(best.Branches, id => covered[id] = true);
        }

        return corpus;

        int New(int[] branches) => branches.Count(id => !covered[id]);
    }

    private sealed record OfSuite(ulong[] Pending, Parent?[] Parents);
}
