namespace Vigil.Sim.Engine;

/// <summary>The executions that PCT chose, and the size to which its guarantee applies.</summary>
/// <remarks>
/// PCT places its changes of priority within the number of choices that it expects. Nothing is changed after that, so
/// the guarantee covers only bugs that show before. The actual length of an execution does not matter.
/// </remarks>
/// <param name="Executions">The number of executions.</param>
/// <param name="Lanes">The maximum number of lanes in one of them; 0 when there are none.</param>
/// <param name="Choices">The maximum number of choices in which changes were placed; 0 when there are none.</param>
/// <param name="Reach">
/// The number of choices within which a bug must show in each of them; 0 when there are none.
/// </param>
internal readonly record struct PctShare(long Executions, int Lanes, int Choices, int Reach)
{
    /// <summary>Combines two sets of executions.</summary>
    public PctShare Plus(PctShare other) => Executions == 0 ? other : other.Executions == 0 ? this : new(
        Executions + other.Executions,
        Math.Max(Lanes, other.Lanes),
        Math.Max(Choices, other.Choices),
        Math.Min(Reach, other.Reach));

    /// <summary>
    /// The minimum probability that one of them found a bug that is within reach in all of them; 0 when there are
    /// none.
    /// </summary>
    /// <param name="depth">
    /// The depth that PCT was set to; at least 1. The guarantee is the same for all bugs of this depth or less: the
    /// changes that a shallower bug does not need can undo it, so nothing better is proven for it.
    /// </param>
    public double Promise(int depth) => Executions == 0 ? 0 : PctBound.OfMany(Lanes, Choices, depth, Executions);
}
