using Vigil.Sim.Engine;

namespace Vigil.Tests.Support;

/// <summary>Chooses steps uniformly at random; all other choices are 0, as in an exhaustive search.</summary>
internal sealed class RandomOrder(ulong seed) : IChooser
{
    private readonly RandomWalk _walk = new(seed);

    public int Choose(ChoiceKind kind, string site, int bound) => 0;

    public int ChooseStep(ReadOnlySpan<Step> enabled) =>
        enabled.Length == 1 ? 0 : _walk.Choose(ChoiceKind.Step, "step", enabled.Length);
}
