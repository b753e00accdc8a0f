namespace Vigil.Sim.Engine.Choices;

/// <summary>Chooses uniformly at random. This is the baseline that each strategy is measured against.</summary>
/// <remarks>
/// The generator is SplitMix64 (Steele, Lea, Flood 2014), implemented here so that no release of .NET can change it.
/// </remarks>
internal sealed class RandomWalk(ulong seed) : IChooser
{
    private const ulong Increment = 0x9E3779B97F4A7C15UL;

    private ulong _state = seed;

    /// <inheritdoc/>
    public int Choose(ChoiceKind kind, string site, int bound) => Draw(ref _state, bound);

    /// <summary>The answer at an index of a seed's stream, without drawing those before it.</summary>
    public static int At(ulong seed, int index, int bound)
    {
        var state = unchecked(seed + ((ulong)index * Increment));
        return Draw(ref state, bound);
    }

    private static int Draw(ref ulong state, int bound)
    {
        unchecked
        {
            state += Increment;
            var mixed = state;
            mixed = (mixed ^ (mixed >> 30)) * 0xBF58476D1CE4E5B9UL;
            mixed = (mixed ^ (mixed >> 27)) * 0x94D049BB133111EBUL;
            mixed ^= mixed >> 31;
            return (int)(((mixed >> 32) * (ulong)bound) >> 32);
        }
    }
}
