namespace Vigil.Sim.Engine;

/// <summary>Repeats recorded choices where they fit, and chooses at random elsewhere.</summary>
internal sealed class MutationChooser(IReadOnlyList<Choice> written, IChooser chance) : IChooser
{
    private int _next;

    public int Choose(ChoiceKind kind, string site, int bound)
    {
        var place = _next++;
        return place < written.Count && written[place].Kind == kind && written[place].Value < bound
            ? written[place].Value
            : chance.Choose(kind, site, bound);
    }
}
