namespace Vigil.Sim.Engine;

/// <summary>
/// Repeats recorded choices first, and then mostly chooses 0, the simplest value, as small failures do.
/// </summary>
/// <param name="prefix">The recorded choices, clamped to the bounds of the actual ones.</param>
/// <param name="seed">Determines where the later choices are not 0, and how often.</param>
internal sealed class SimpleWalk(IReadOnlyList<Choice> prefix, ulong seed) : IChooser
{
    private readonly RandomWalk _chance = new(seed);
    private readonly int _oneIn = 2 << (int)(seed % 3);
    private int _next;

    public int Choose(ChoiceKind kind, string site, int bound) =>
        _next < prefix.Count ? Math.Min(prefix[_next++].Value, bound - 1)
        : _chance.Choose(kind, site, _oneIn) > 0 ? 0
        : _chance.Choose(kind, site, bound);
}
