namespace Vigil.Sim.Engine;

/// <summary>Repeats a prefix of recorded choices and makes the rest at random.</summary>
/// <param name="recorded">The recorded choices.</param>
/// <param name="length">The number of choices to repeat.</param>
/// <param name="seed">The seed for the rest.</param>
internal sealed class PrefixChooser(IReadOnlyList<Choice> recorded, int length, ulong seed) : IChooser
{
    private readonly RandomWalk _rest = new(seed);
    private int _next;

    /// <inheritdoc/>
    public int Choose(ChoiceKind kind, string site, int bound)
    {
        if (_next >= length)
        {
            return _rest.Choose(kind, site, bound);
        }

        var place = _next++;
        var old = recorded[place];
        return old.Kind == kind && old.Bound == bound && old.Site == site
            ? old.Value
            : throw new ReplayDivergedException(place, old, kind, site, bound);
    }
}
