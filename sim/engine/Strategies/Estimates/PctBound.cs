namespace Vigil.Sim.Engine;

/// <summary>The guarantee of PCT (Burckhardt, Kothari, Musuvathi, Nagarakatte 2010).</summary>
internal static class PctBound
{
    /// <summary>The minimum probability that one execution finds a bug.</summary>
    /// <param name="lanes">The number of lanes in the execution. At least 1.</param>
    /// <param name="steps">The number of steps. At least 1.</param>
    /// <param name="depth">The number of ordered pairs of steps that the bug needs. At least 1.</param>
    public static double OfOne(int lanes, int steps, int depth)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(lanes, 1);
        ArgumentOutOfRangeException.ThrowIfLessThan(steps, 1);
        ArgumentOutOfRangeException.ThrowIfLessThan(depth, 1);
        return 1 / (lanes * Math.Pow(steps, depth - 1));
    }

    /// <summary>The minimum probability that one of several executions finds it.</summary>
    public static double OfMany(int lanes, int steps, int depth, long executions)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(executions);

        return executions == 0 ? 0 : 1 - Math.Pow(1 - OfOne(lanes, steps, depth), executions);
    }
}
