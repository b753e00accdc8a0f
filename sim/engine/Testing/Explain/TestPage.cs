using Vigil.Sim.Testing;

namespace Vigil.Sim.Engine;

/// <summary>Prepares the failure of a test for a page: a lane for each machine or thread.</summary>
internal static class TestPage
{
    /// <summary>Creates the data of a page.</summary>
    /// <param name="failure">The failure. Of a long story, the end is shown.</param>
    /// <param name="cause">The ranking of causes; null for none.</param>
    public static PageData Of(SimulationFailure failure, CauseReport? cause = null) =>
        Of(failure.Lines, failure.Message, failure.Schedule.Choices, cause) with
        {
            Test = failure.Schedule.Test.Length > 0 ? failure.Schedule.Test : "The test",
            Command = failure.Commands is [var first, ..] ? first : "",
            Seed = $"0x{failure.Seed:x}",
            Strategy = failure.Schedule.Strategy,
            Hash = $"0x{failure.Schedule.Hash:x16}",
        };

    /// <summary>Creates the data of a page from a trace, without the command, seed, strategy and hash.</summary>
    /// <param name="lines">The trace. Its last line is the result.</param>
    /// <param name="message">The failure; null if the execution passed.</param>
    /// <param name="choices">The choices of the execution.</param>
    /// <param name="cause">The ranking of causes; null for none.</param>
    public static PageData Of(
        IReadOnlyList<TraceLine> lines, string? message, IReadOnlyList<Choice> choices, CauseReport? cause)
    {
        var all = lines.SkipLast(1).Index().SelectMany(static one => MomentsOf(one.Item, one.Index))
            .OrderBy(static one => one.Order).Select(static one => one.Moment).ToList();
        all.Add(new Moment
        {
            Kind = MomentKind.Note,
            Lane = "",
            Text = message ?? lines[^1].What,
            Seq = lines.Count - 1,
            Ms = lines[^1].At?.TotalMilliseconds ?? 0,
            Choices = choices.Count,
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

        // Machines and threads of a test may share memory, so every moment can be a cause.
        Moment[] moments =
        [
            .. all.TakeLast(PageData.MaxMoments).Select(static (moment, id) =>
                moment with { Id = id, Text = PageData.Cut(moment.Text), IsCausal = true }),
        ];
        return new PageData
        {
            Violations = message is null ? [] : [new PageViolation("", "", message, 1)],
            Choices = choices.Count,
            Lanes = [.. OrderLanes(moments).Select(static lane => new PageLane(lane, lane))],
            Moments = moments,
            LeftOut = all.Count - moments.Length,
            Target = moments.Length - 1,
            Story =
            [
                .. moments.GroupBy(static moment => (int)moment.Seq).OrderBy(static line => line.Key)
                    .Select(line => ToPage(lines[line.Key], line.Key + 1, line.Last())),
            ],
            Cause = cause?.ToPage("The test fails", choices, moments),
        };
    }

    /// <summary>Orders the lanes by their first moment, but numbered lanes of one kind by their numbers.</summary>
    private static IEnumerable<string> OrderLanes(Moment[] moments) => moments.Select(static one => one.Lane).Distinct()
        .GroupBy(static lane => string.Concat(lane.Where(static letter => !char.IsAsciiDigit(letter))))
        .SelectMany(static kind => kind.Order(StringComparer.Ordinal).OrderBy(static lane => lane.Length));

    private static PageLine ToPage(TraceLine line, int number, Moment moment) =>
        new(number, line.Who, moment.IsBroken ? moment.Text : PageData.Cut(line.What), moment.IsBroken, moment.Id);

    /// <summary>A line is one moment; a message is two, unless it is still in flight.</summary>
    private static IEnumerable<(int Order, Moment Moment)> MomentsOf(TraceLine line, int number)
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

        (int, Moment) At(LogPlace place, MomentKind kind, string lane, string text, int id = -1) =>
            (place.Order, Moment.At(place, kind, lane, text) with { Seq = number, Message = id });
    }
}
