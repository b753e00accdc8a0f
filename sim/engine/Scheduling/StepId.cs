namespace Vigil.Sim.Engine;

/// <summary>
/// Identifies a step by what enabled it, so that its ID stays the same when other steps are reordered.
/// </summary>
/// <param name="Value">A hash; 0 stands for the time before the first step.</param>
internal readonly record struct StepId(ulong Value)
{
    /// <summary>The ID of the n-th step, from 0, that this one enables.</summary>
    public StepId Then(int n) => new(Mix(Value, unchecked((ulong)n + 1)));

    /// <summary>Hashes two numbers into one. Their order matters.</summary>
    public static ulong Mix(ulong first, ulong second) =>
        SplitMix.Mix(unchecked((first * SplitMix.Increment) + second));
}
