using Vigil.Sim.Engine;

namespace Vigil.Sim.Audit;

/// <summary>
/// The source of random numbers for stories. It uses the simulator's own generator, so that a seed always draws the
/// same stories.
/// </summary>
/// <param name="seed">The seed; equal seeds draw equal numbers.</param>
internal sealed class StoryRandom(ulong seed)
{
    private readonly RandomWalk _walk = new(seed);

    /// <summary>A number from 0 to <paramref name="bound"/>, exclusive.</summary>
    public int Next(int bound) => _walk.Choose(ChoiceKind.Workload, "story", bound);

    /// <summary>True with the given probability in percent.</summary>
    public bool Chance(int percent) => Next(100) < percent;

    /// <summary>A number from <paramref name="from"/>, inclusive, to <paramref name="to"/>, exclusive.</summary>
    public int Next(int from, int to) => from + Next(to - from);
}
