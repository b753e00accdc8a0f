namespace Vigil.Sim.Engine;

/// <summary>Forwards every choice, and hides a replay's divergence from the code under test.</summary>
internal sealed class DivergenceChooser(IChooser inner) : IChooser
{
    /// <summary>Where the inner chooser diverged from its recording; null when it did not.</summary>
    public ReplayDivergedException? Divergence { get; private set; }

    public bool HasEnded => Divergence is not null || inner.HasEnded;

    public int Choose(ChoiceKind kind, string site, int bound)
    {
        try
        {
            return Divergence is null ? inner.Choose(kind, site, bound) : 0;
        }
        catch (ReplayDivergedException diverged)
        {
            // Rethrown, it would look like a failure of the service that made the choice.
            Divergence = diverged;
            return 0;
        }
    }

    public int ChooseStep(ReadOnlySpan<Step> enabled)
    {
        try
        {
            return Divergence is null ? inner.ChooseStep(enabled) : 0;
        }
        catch (ReplayDivergedException diverged)
        {
            Divergence = diverged;
            return 0;
        }
    }

    public void Taken(Step step, IReadOnlyList<Footprint> touched) => inner.Taken(step, touched);

    public void Left(Step step) => inner.Left(step);
}
