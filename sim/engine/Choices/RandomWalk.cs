namespace Vigil.Sim.Engine;

/// <summary>Chooses uniformly at random. This is the baseline that each strategy is measured against.</summary>
internal sealed class RandomWalk(ulong seed) : IChooser
{
    private ulong _state = seed;

    /// <inheritdoc/>
    public int Choose(ChoiceKind kind, string site, int bound) => Draw(ref _state, bound);

    /// <summary>The answer at an index of a seed's stream, without drawing those before it.</summary>
    public static int At(ulong seed, int index, int bound)
    {
        var state = unchecked(seed + ((ulong)index * SplitMix.Increment));
        return Draw(ref state, bound);
    }

    private static int Draw(ref ulong state, int bound)
    {
        unchecked
        {
            state += SplitMix.Increment;
            return (int)(((SplitMix.Mix(state) >> 32) * (ulong)bound) >> 32);
        }
    }
}
