using Vigil.Seams;

namespace Vigil.Sim.Engine;

/// <summary>
/// Several strategies share the executions: at first in turn, and then by how much new behavior each one shows for
/// the cost of its executions.
/// </summary>
/// <remarks>
/// The cost of an execution is its number of choices, not its time: a search must not depend on the speed of the
/// machine.
/// </remarks>
internal sealed class PortfolioSearch(IReadOnlyList<(string Name, ISearch Search)> members) : ISearch
{
    private const int TurnsEach = 5;

    /// <summary>Older results count for less, because new behavior gets rarer over time.</summary>
    private const double Fading = 0.98;

    /// <summary>The minimum share of each strategy: one that shows nothing new may still find the bug.</summary>
    private const double MinShare = 0.05;

    private readonly Coverage _coverage = new();
    private readonly double[] _new = new double[members.Count];
    private readonly double[] _cost = new double[members.Count];
    private readonly int[] _turns = new int[members.Count];
    private IChooser? _chooser;
    private int _turn;
    private int _member;

    /// <summary>The number of executions of each strategy.</summary>
    public IEnumerable<(string Name, int Executions)> Shares => members.Select((m, i) => (m.Name, _turns[i]));

    public IChooser Begin(ulong seed)
    {
        _member = _turn < TurnsEach * members.Count ? _turn % members.Count : Draw(new RandomWalk(~seed));
        _turn++;
        _turns[_member]++;
        _chooser = members[_member].Search.Begin(seed);
        return _coverage.Observe(_chooser);
    }

    public void End(IChooser chooser, IReadOnlyList<Choice> choices)
    {
        if (_chooser is not { } chose || chooser is not Coverage.Observed observed)
        {
            throw Invariant.Unreachable("An execution ended without having started.");
        }

        members[_member].Search.End(chose, choices);
        _new[_member] = (_new[_member] * Fading) + observed.New;
        _cost[_member] = (_cost[_member] * Fading) + choices.Count + 1;
    }

    private int Draw(RandomWalk chance)
    {
        var yields = _new.Select((found, i) => found / _cost[i]).ToArray();
        var sum = yields.Sum();
        var rest = 1 - (MinShare * members.Count);
        var point = chance.Choose(ChoiceKind.Step, "", int.MaxValue) / (double)int.MaxValue;
        for (var i = 0; i < members.Count; i++)
        {
            point -= MinShare + (rest * (sum > 0 ? yields[i] / sum : 1.0 / members.Count));
            if (point < 0)
            {
                return i;
            }
        }

        return members.Count - 1;
    }
}
