using Vigil.Sim.Engine.Choices;

namespace Vigil.Sim.Testing.Explain;

/// <summary>How often the failure occurs after a prefix of the choices.</summary>
/// <param name="Choices">The length of the prefix.</param>
/// <param name="Broken">The number of runs that failed.</param>
/// <param name="Runs">The number of runs.</param>
internal sealed record CausePoint(int Choices, int Broken, int Runs)
{
    /// <summary>The share of runs that failed, from 0 to 1.</summary>
    public double Share => (double)Broken / Runs;
}

/// <summary>The result of ranking the causes of a failure.</summary>
/// <param name="Points">The measurements, ordered by prefix length.</param>
/// <param name="From">The prefix before the largest increase.</param>
/// <param name="To">The prefix after it; the same when there is no increase.</param>
internal sealed record CauseReport(IReadOnlyList<CausePoint> Points, CausePoint From, CausePoint To)
{
    /// <summary>Prepares the ranking for a page.</summary>
    /// <param name="failure">The failure as the beginning of a sentence, such as "Unique breaks".</param>
    /// <param name="choices">The choices that were ranked.</param>
    /// <param name="moments">The moments of the page.</param>
    public PageCause ToPage(string failure, IReadOnlyList<Choice> choices, IReadOnlyList<Moment> moments)
    {
        var points = Points.ToList();
        return new PageCause(
            points,
            [.. points.Select(
                point => moments.FirstOrDefault(m => m.Choices >= point.Choices)?.Id ?? moments.Count - 1)],
            points.IndexOf(From),
            points.IndexOf(To),
            FindMoment(moments)?.Id ?? -1,
            Describe(failure, choices, moments));
    }

    /// <summary>The moment that caused the largest increase; null when there is none.</summary>
    private Moment? FindMoment(IReadOnlyList<Moment> moments)
    {
        if (From == To)
        {
            return null;
        }

        // The effect of a choice follows it. Prefer a moment that a person recognizes by name over a message.
        var first = moments.FirstOrDefault(moment => moment.Choices >= To.Choices);
        return moments.FirstOrDefault(moment => moment.Choices == first?.Choices && moment.Kind != MomentKind.Send)
            ?? first;
    }

    private string Describe(string failure, IReadOnlyList<Choice> choices, IReadOnlyList<Moment> moments)
    {
        if (From == To)
        {
            return $"{failure} in {Points[0].Broken} of {Points[0].Runs} random runs, and no choice makes it more "
                + "likely.";
        }

        var moment = FindMoment(moments) is { } found
            ? $"step {found.Id + 1}, {found.Lane}: {found.Text}" : "the end of the execution";
        return $"{failure} in {From.Broken} of {From.Runs} runs that are random from choice {To.Choices} "
            + $"of {choices.Count} on, but in {To.Broken} of {To.Runs} that keep this choice "
            + $"({Describe(choices[To.Choices - 1])}). It leads to {moment}.";
    }

    private static string Describe(Choice choice) => choice.Kind switch
    {
        ChoiceKind.Step => $"the next of {choice.Bound} possible steps: number {choice.Value + 1}",
        ChoiceKind.Latency => $"the latency of a message, of {choice.Bound}: number {choice.Value + 1}",
        ChoiceKind.Entropy => $"a random number drawn by the code: {choice.Value} of {choice.Bound}",
        _ => $"{choice.Site}: {choice.Value} of {choice.Bound}",
    };
}
