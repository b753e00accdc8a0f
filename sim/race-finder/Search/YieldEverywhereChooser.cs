using Vigil.Sim.Engine;

namespace Vigil.Sim.RaceFinder;

/// <summary>
/// Yields at each lock and field, for choosers that judge steps by what they touch: each step then begins with one
/// such use, which is known before the step is chosen.
/// </summary>
internal sealed class YieldEverywhereChooser(IChooser inner) : IChooser
{
    public int Choose(ChoiceKind kind, string site, int bound) =>
        Chance.IsStop(site) ? bound - 1 : inner.Choose(kind, site, bound);

    public int ChooseStep(ReadOnlySpan<Step> enabled) => inner.ChooseStep(enabled);

    public void Taken(Step step, IReadOnlyList<Footprint> touched) => inner.Taken(step, touched);

    public void Left(Step step) => inner.Left(step);
}
