namespace Vigil.Sim.Engine;

/// <summary>Repeats recorded choices.</summary>
/// <remarks>
/// A strict replay throws <see cref="ReplayDivergedException"/> when a choice differs from the recorded one. A
/// lenient one, which shrinking needs, clamps the recorded value to the new bound, and chooses 0 after the end of the
/// recording.
/// </remarks>
internal sealed class ReplayChooser(IReadOnlyList<Choice> recorded, bool isStrict) : IChooser
{
    private int _next;

    /// <summary>The number of recorded choices that were repeated.</summary>
    public int Used => Math.Min(_next, recorded.Count);

    /// <summary>Describes the first choice that differs from a recording; null if there is none.</summary>
    public static string? FindDivergence(IReadOnlyList<Choice> recorded, IReadOnlyList<Choice> made)
    {
        var strict = new ReplayChooser(recorded, isStrict: true);
        try
        {
            foreach (var choice in made)
            {
                strict.Choose(choice.Kind, choice.Site, choice.Bound);
            }

            return null;
        }
        catch (ReplayDivergedException diverged)
        {
            return diverged.Message;
        }
    }

    /// <inheritdoc/>
    public int Choose(ChoiceKind kind, string site, int bound)
    {
        var place = _next++;
        if (place >= recorded.Count)
        {
            return isStrict ? throw new ReplayDivergedException(place, null, kind, site, bound) : 0;
        }

        var old = recorded[place];
        if (isStrict && (old.Kind != kind || old.Bound != bound || old.Site != site))
        {
            throw new ReplayDivergedException(place, old, kind, site, bound);
        }

        return Math.Min(old.Value, bound - 1);
    }
}

/// <summary>
/// Thrown when a replay makes a choice that differs from the recording: the build or the configuration has changed.
/// </summary>
internal sealed class ReplayDivergedException : Exception
{
    internal ReplayDivergedException(int place, Choice? recorded, ChoiceKind kind, string site, int bound)
        : base(Describe(place, recorded, kind, site, bound))
    {
        Place = place;
    }

    /// <summary>The index of the first choice that differs, from 0.</summary>
    public int Place { get; }

    private static string Describe(int place, Choice? recorded, ChoiceKind kind, string site, int bound)
    {
        var now = $"choice {place} is now {kind} {site} of {bound}";
        return recorded is { } old
            ? $"{now}, but the recording has {old.Kind} {old.Site} of {old.Bound}"
            : $"{now}, but the recording ends before it";
    }
}
