using System.Text.RegularExpressions;
using Grpc.Core;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Suites;

/// <summary>Condenses the events of a test into the lines of its printed trace.</summary>
internal static partial class CallTrace
{
    /// <summary>Longer lines are cut, unless they are about the failure. The HTML report has them whole.</summary>
    private const int MaxLineLength = 240;

    private static readonly TimeSpan ShortLatency = TimeSpan.FromMilliseconds(1);

    /// <summary>
    /// Omits the frames that only open or close a call. A request shares its line with a response that directly
    /// follows it.
    /// </summary>
    /// <param name="events">The events. If there is a failure, it is the last event.</param>
    /// <param name="failure">The failure; null if the test passed.</param>
    public static List<TraceStep> Of(IReadOnlyList<TraceLine> events, Finding? failure)
    {
        var lines = new List<TraceLine>();
        var indexes = new List<List<int>>();
        var shown = events.SkipLast(failure is null ? 0 : 1).Select(WithoutShortLatency).Index();
        foreach (var (index, line) in shown.Where(static one => !IsFraming(one.Item)))
        {
            if (lines is [.., { Message.Record: { IsRequest: true } request } previous]
                && line.Message?.Record is { IsRequest: false } response
                && response.Call == request.Call)
            {
                lines[^1] = previous with { What = $"{previous.What} … {line.What}", Message = line.Message };
                indexes[^1].Add(index);
            }
            else
            {
                lines.Add(line);
                indexes.Add([index]);
            }
        }

        var subjects = SubjectsOf(failure, lines);
        var trace = new List<TraceStep>();
        for (var start = 0; start < lines.Count;)
        {
            var first = lines[start];
            var times = lines.Skip(start).TakeWhile(line => line.Who == first.Who && line.What == first.What).Count();
            var isMarked = subjects.Exists(subject => first.What.Contains(subject, StringComparison.Ordinal));
            var what = isMarked || first.What.Length <= MaxLineLength ? first.What : $"{first.What[..MaxLineLength]}…";
            var line = first with { What = times == 1 ? what : $"{what} ({times} times)" };
            int[] described = [.. indexes.Slice(start, times).SelectMany(static some => some)];
            trace.Add(TraceStep.Of(line, isMarked, described[0]) with { LaterEvents = described[1..] });
            start += times;
        }

        if (failure is not null)
        {
            trace.Add(TraceStep.Of(TraceLine.OfBreak(events[^1].At, failure.Law), isMarked: true, events.Count - 1));
        }

        return trace;
    }

    /// <summary>Lists the values that a failure quotes, and the keys that held these values.</summary>
    private static List<string> SubjectsOf(Finding? failure, List<TraceLine> lines)
    {
        var values = Quoted().Matches(failure?.Message ?? "").Select(static match => match.Value).ToList();
        var keys = lines.SelectMany(static line => KeyAndValue().Matches(line.What))
            .Where(pair => values.Contains(pair.Groups["value"].Value)).Select(static pair => pair.Groups["key"].Value);
        return [.. values, .. keys];
    }

    [GeneratedRegex(@"""[^""]+""")]
    private static partial Regex Quoted();

    [GeneratedRegex(@"key: (?<key>""[^""]+"")[^{}]*value: (?<value>""[^""]+"")")]
    private static partial Regex KeyAndValue();

    /// <summary>Omits the time at which a message was sent, unless the message was delayed.</summary>
    private static TraceLine WithoutShortLatency(TraceLine line) =>
        line.Message is ({ IsLost: false, Ended: { } ended } message, var words)
        && ended.At - message.Sent.At <= ShortLatency
            ? line with { What = words }
            : line;

    private static bool IsFraming(TraceLine line) => line.Message?.Record is { IsLost: false, Frame: var frame }
        && frame is { Kind: FrameKind.Headers or FrameKind.HalfClose }
            or { Kind: FrameKind.Trailers, Status.StatusCode: StatusCode.OK, Payload.Length: 0 };
}
