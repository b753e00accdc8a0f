using Vigil.Sim.Testing;

namespace Vigil.Sim.Engine;

/// <summary>Prepares the failure of a test for a page: a lane for each machine or thread.</summary>
internal static class TestPage
{
    /// <summary>Creates the data of a page.</summary>
    /// <param name="failure">The failure. Of a long story, the end is shown.</param>
    /// <param name="cause">The ranking of causes; null for none.</param>
    public static PageData Of(SimulationFailure failure, CauseReport? cause = null)
    {
        var (lines, choices) = (failure.Lines, failure.Schedule.Choices);
        var steps = lines.SkipLast(1).Select(static (line, index) => TraceStep.Of(line, line.IsOfSearch, index))
            .Append(TraceStep.Of(lines[^1] with { What = failure.Message }, isMarked: true, lines.Count - 1));
        var page = Of(lines, [.. steps], failure.Message, choices.Count);
        return page with
        {
            Test = failure.Schedule.Test.Length > 0 ? failure.Schedule.Test : "The test",
            Command = failure.Commands is [var first, ..] ? first : "",
            Seed = $"0x{failure.Seed:x}",
            Strategy = failure.Schedule.Strategy,
            Hash = $"0x{failure.Schedule.Hash:x16}",
            Cause = cause?.ToPage("The test fails", choices, page.Moments),
        };
    }

    /// <summary>Creates the data of a page from events, without the command, seed, strategy, hash and cause.</summary>
    /// <param name="lines">The events. The last one is the result.</param>
    /// <param name="steps">The steps of the printed trace.</param>
    /// <param name="message">The failure; null if the execution passed.</param>
    /// <param name="choices">The number of choices of the execution.</param>
    public static PageData Of(
        IReadOnlyList<TraceLine> lines, IReadOnlyList<TraceStep> steps, string? message, int choices)
    {
        var all = lines.SkipLast(1).SelectMany(MomentsOf).OrderBy(static moment => moment.Order).ToList();
        all.Add(new Moment
        {
            Kind = MomentKind.Note,
            Lane = "",
            Text = message ?? lines[^1].What,
            Order = int.MaxValue,
            Seq = lines.Count - 1,
            Ms = lines[^1].At?.TotalMilliseconds ?? 0,
            Choices = choices,
            IsBroken = message is not null,
        });

        // The failure and a count of omitted steps belong to nobody, and stay in the lane of the line before them.
        for (var i = 0; i < all.Count; i++)
        {
            if (all[i].Lane.Length == 0)
            {
                all[i] = all[i] with { Lane = i > 0 ? all[i - 1].Lane : TestExecution.Name };
            }
        }

        // A message is two moments. Its step is the moment at the place of its line.
        var kept = all.TakeLast(PageData.MaxMoments).Select(static (moment, id) => moment with { Id = id }).ToList();
        var momentOf = kept.GroupBy(static moment => (int)moment.Seq).ToDictionary(
            static line => line.Key,
            line => (line.FirstOrDefault(moment => moment.Order == lines[line.Key].Place.Order) ?? line.Last()).Id);
        var stepOf = steps
            .SelectMany(static (step, index) => step.LaterEvents.Prepend(step.Event).Select(line => (line, index + 1)))
            .ToDictionary();

        // Machines and threads of a test may share memory, so every moment can be a cause.
        Moment[] moments =
        [
            .. kept.Select(moment => moment with
            {
                Step = stepOf.GetValueOrDefault((int)moment.Seq),
                Source = momentOf.GetValueOrDefault(lines[(int)moment.Seq].Source ?? -1, -1),
                IsCausal = true,
            }),
        ];
        return new PageData
        {
            Violations = message is null ? [] : [new PageViolation("", "", message, 1)],
            Choices = choices,
            Lanes = [.. OrderLanes(moments).Select(static lane => new PageLane(lane, lane))],
            Moments = PageData.Fit(moments),
            LeftOut = all.Count - moments.Length,
            Target = message is null ? -1 : moments.Length - 1,
            Story = PageLine.WithEnds(
                moments,
                steps.Where(step => momentOf.ContainsKey(step.Event)).Select(step => new PageLine(
                    stepOf[step.Event], step.Who, PageData.Cut(step.What), step.IsMarked, momentOf[step.Event]))),
        };
    }

    /// <summary>Orders the lanes by their first moment, but numbered lanes of one kind by their numbers.</summary>
    private static IEnumerable<string> OrderLanes(Moment[] moments) => moments.Select(static one => one.Lane).Distinct()
        .GroupBy(static lane => string.Concat(lane.Where(static letter => !char.IsAsciiDigit(letter))))
        .SelectMany(static kind => kind.Order(StringComparer.Ordinal).OrderBy(static lane => lane.Length));

    /// <summary>A line is one moment; a message is two, unless it is still in flight.</summary>
    private static IEnumerable<Moment> MomentsOf(TraceLine line, int number)
    {
        if (line.Message is not var (message, words))
        {
            yield return line.IsOfSearch
                ? At(line.Place, MomentKind.Fault, line.Who, line.What.Split(TraceLine.Fault, 2)[^1])
                : At(line.Place, MomentKind.Note, line.Who, line.What);
            yield break;
        }

        yield return At(message.Sent, MomentKind.Send, message.From, words, message.Id);
        if (message.Ended is { } ended)
        {
            yield return At(ended, message.IsLost ? MomentKind.Lost : MomentKind.Arrive, message.To, words, message.Id);
        }

        Moment At(LogPlace place, MomentKind kind, string lane, string text, int id = -1) =>
            Moment.At(place, kind, lane, text) with { Seq = number, Message = id };
    }
}
