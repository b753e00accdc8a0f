using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Suites;

namespace Vigil.Sim.Sweeps;

/// <summary>Searches all suites, and varies the inputs that reached the rarest branches of <c>impl</c>.</summary>
/// <remarks>
/// It learns in rounds: the inputs of one depend only on the rounds before, so the number of workers changes nothing.
/// </remarks>
/// <param name="corpus">The inputs that are run first.</param>
internal sealed class GuidedSearch(IReadOnlyList<Input> corpus) : ISearch
{
    private const int Round = 256;
    private const int SeedsMax = 9_999;

    /// <summary>How often each suite is run. The sweeps of clusters then take about a fifth of the time.</summary>
    private static readonly Suite[] Suites =
        [.. SuiteCatalog.All.SelectMany(static suite => Enumerable.Repeat(suite, suite.GuidedShare))];

    private readonly List<InputChooser> _ended = [];
    private int _begun;

    /// <summary>What the executions of the rounds so far have reached.</summary>
    public BranchCoverage Coverage { get; } = new();

    /// <summary>The percentage of inputs that vary an earlier one. The others are new.</summary>
    public int VariedPercent { get; init; } = 50;

    /// <summary>The percentage of those that differ by what happens right after a branch was reached.</summary>
    public int AimedPercent { get; init; } = 25;

    /// <inheritdoc/>
    public int EndedBefore(int place) => place / Round * Round;

    /// <inheritdoc/>
    public IChooser Begin(ulong seed) => new InputChooser(_begun < corpus.Count ? corpus[_begun++] : Draw(seed));

    /// <inheritdoc/>
    public void End(IChooser chooser, IReadOnlyList<Choice> choices)
    {
        _ended.Add((InputChooser)chooser);
        if (_ended.Count == Round)
        {
            EndRound();
        }
    }

    /// <summary>Learns from the executions that have ended.</summary>
    public void EndRound()
    {
        _ended.ForEach(Coverage.Add);
        _ended.Clear();
    }

    private Input Draw(ulong seed)
    {
        var chance = new RandomWalk(seed);
        var suite = Suites[Below(Suites.Length)];
        var isAimed = Below(100) < AimedPercent;
        if (Below(100) >= VariedPercent
            || ((isAimed ? Coverage.PickParent(suite, Below, needsPoint: true) : null)
                ?? Coverage.PickParent(suite, Below, needsPoint: false)) is not { } parent)
        {
            return new Input(suite, seed, []);
        }

        if (isAimed && parent.At is var (work, step))
        {
            // The execution is its parent's up to the point, so it reaches the branch again.
            var sites = FaultDraws.SitesOf(Below(FaultDraws.Points));
            return parent.Input with
            {
                Edits =
                [
                    .. parent.Input.Edits.Where(edit => !edit.Site.StartsWith(sites, StringComparison.Ordinal)),
                    new Edit(sites, 0, 0, 1 + Below(SeedsMax)),
                    new Edit($"{sites}on", 0, 1, Edit.Highest),
                    new Edit($"{sites}work", 0, 1, work - Lane.Kinds),
                    new Edit($"{sites}nth", 0, 1, Math.Min(step - FaultDraws.PointStepsMax, Edit.Highest)),
                    new Edit($"{sites}scale", 0, 1, Edit.Lowest),
                ],
            };
        }

        return parent.Input with { Edits = [.. parent.Input.Edits, new Edit(Edit.Some, 0, 0, 1 + Below(SeedsMax))] };

        int Below(int bound) => chance.Choose(ChoiceKind.Workload, "", bound);
    }
}
