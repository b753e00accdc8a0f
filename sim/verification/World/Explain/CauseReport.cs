using Vigil.Sim.Engine.Choices;

namespace Vigil.Sim.World.Explain;

/// <summary>How often the law is broken after a prefix of the choices.</summary>
/// <param name="Choices">The length of the prefix.</param>
/// <param name="Broken">The number of runs that broke the law.</param>
/// <param name="Runs">The number of runs.</param>
internal sealed record CausePoint(int Choices, int Broken, int Runs)
{
    /// <summary>The share of runs that broke the law, from 0 to 1.</summary>
    public double Share => (double)Broken / Runs;
}

/// <summary>The result of ranking the causes of a failure.</summary>
/// <param name="Points">The measurements, ordered by prefix length.</param>
/// <param name="From">The prefix before the largest increase.</param>
/// <param name="To">The prefix after it; the same when there is no increase.</param>
internal sealed record CauseReport(IReadOnlyList<CausePoint> Points, CausePoint From, CausePoint To)
{
    /// <summary>The moment that caused the largest increase; null when there is none.</summary>
    /// <param name="moments">All moments of the execution.</param>
    public Moment? FindMoment(IReadOnlyList<Moment> moments)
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

    /// <summary>Describes the ranking in one or two sentences.</summary>
    /// <param name="schedule">The schedule that was ranked.</param>
    /// <param name="moments">All moments of the execution.</param>
    public string Describe(Failures.Schedule schedule, IReadOnlyList<Moment> moments)
    {
        if (From == To)
        {
            return $"{schedule.Law} breaks in {Points[0].Broken} of {Points[0].Runs} random runs, and no choice makes "
                + "it more likely: the clients' requests are sufficient.";
        }

        var choice = schedule.Choices[To.Choices - 1];
        var moment = FindMoment(moments) is { } found
            ? $"step {found.Id + 1}, {found.Lane.Replace('-', ' ')}: {found.Text}" : "the end of the execution";
        return $"{schedule.Law} breaks in {From.Broken} of {From.Runs} runs that are random from choice {To.Choices} "
            + $"of {schedule.Choices.Count} on, but in {To.Broken} of {To.Runs} that keep this choice "
            + $"({Describe(choice)}). It leads to {moment}.";
    }

    private static string Describe(Choice choice) => choice.Kind switch
    {
        ChoiceKind.Step => $"the next of {choice.Bound} possible steps: number {choice.Value + 1}",
        ChoiceKind.Latency => $"the latency of a message, of {choice.Bound}: number {choice.Value + 1}",
        ChoiceKind.Entropy => $"a random number drawn by the code: {choice.Value} of {choice.Bound}",
        _ => $"{choice.Site}: {choice.Value} of {choice.Bound}",
    };
}
