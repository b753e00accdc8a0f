namespace Vigil.Sim.Engine;

/// <summary>SplitMix64 (Steele, Lea, Flood 2014), implemented here so that no release of .NET can change it.</summary>
internal static class SplitMix
{
    /// <summary>The distance between two successive states.</summary>
    public const ulong Increment = 0x9E3779B97F4A7C15UL;

    /// <summary>Returns the output for a state. Each bit of the state affects all bits of the output.</summary>
    public static ulong Mix(ulong state)
    {
        unchecked
        {
            state = (state ^ (state >> 30)) * 0xBF58476D1CE4E5B9UL;
            state = (state ^ (state >> 27)) * 0x94D049BB133111EBUL;
            return state ^ (state >> 31);
        }
    }
}
