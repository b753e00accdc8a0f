using System.Globalization;
using Vigil.Model;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Harness;

/// <summary>A line of the trace of a history.</summary>
/// <param name="Seq">The sequence number at which it begins.</param>
/// <param name="Number">Its number, from 1.</param>
/// <param name="IsMarked">True when a violation refers to it.</param>
/// <param name="Who">A client, the store, or a fault.</param>
/// <param name="What">What happened.</param>
internal sealed record HistoryLine(long Seq, int Number, bool IsMarked, string Who, string What)
{
    /// <summary>The position of a note among the messages; 0 for a record, which the log finds by its number.</summary>
    public int Order { get; init; }

    /// <summary>The line as it is printed.</summary>
    public string Text =>
        string.Create(CultureInfo.InvariantCulture, $"{(IsMarked ? '>' : ' ')} {Number,3}  {Who,-9} {What}");
}

/// <summary>Formats an execution as numbered lines, as its clients observed it.</summary>
internal static class HistoryTrace
{
    /// <summary>Formats the trace. Lines that violations refer to are marked with <c>&gt;</c>.</summary>
    public static IReadOnlyList<string> Write(ExecutionReport report) => [.. Lines(report).Select(line => line.Text)];

    /// <summary>The lines of the trace.</summary>
    internal static IReadOnlyList<HistoryLine> Lines(ExecutionReport report) =>
        Lines(report.History, report.Violations);

    /// <summary>The lines of the trace of a history, which may come from real servers.</summary>
    internal static IReadOnlyList<HistoryLine> Lines(
        ExecutionHistory history, IReadOnlyList<Violation> violations)
    {
        var seen = new List<HistoryLine>();
        foreach (var operation in history.Operations)
        {
            var isMarked = violations.Any(v => v.Operations.Contains(operation.Id));
            seen.Add(!operation.IsOfClient
                ? Line(operation.Invoked, isMarked, "store", operation.ByItself)
                : Line(operation.Invoked, isMarked, $"client {operation.Client}",
                    $"{operation.Request}{OptionsOf(operation.Request)} … {operation.Outcome}"));
        }

        foreach (var watch in history.Watches)
        {
            var who = $"client {watch.Client}";
            var options = OptionsOf(watch.Request);
            seen.Add(Line(watch.Invoked, false, who, $"watch {watch.Id} starts: {watch.Request}{options}"));
            foreach (var item in watch.Items)
            {
                var isMarked = IsAbout(violations, watch, item) || ResumesInto(violations, watch, item);
                seen.Add(Line(item.Seq, isMarked, who, $"watch {watch.Id} {Describe(item)}"));
            }
        }

        seen.AddRange(history.Faults.Select(fault => Line(fault.Seq, false, "fault", fault.Text)));
        seen.AddRange(history.Notes.OrderBy(static note => note.Place.Order)
            .Select(static note =>
                Line(note.Seq, note.IsViolation, note.Who, note.What()) with { Order = note.Place.Order })
            .Where(static note => note.What.Length > 0));

        // The sort is stable, so a note stays behind what was recorded before it.
        seen = [.. seen.OrderBy(static line => line.Seq)];
        var lines = new List<HistoryLine>();
        for (var i = 0; i < seen.Count;)
        {
            // Repeated items, such as failed reconnects, are written once, unless one of them is marked.
            var alike = i + 1;
            while (alike < seen.Count && seen[alike] with { Seq = seen[i].Seq, Order = seen[i].Order } == seen[i])
            {
                alike++;
            }

            var times = alike - i > 1 ? $" ({alike - i} times)" : "";
            lines.Add(seen[i] with { Number = lines.Count + 1, What = seen[i].What + times });
            i = alike;
        }

        return lines;

        static HistoryLine Line(long seq, bool isMarked, string who, string what) => new(seq, 0, isMarked, who, what);
    }

    /// <summary>True when a violation refers to this item of a watch.</summary>
    internal static bool IsAbout(IReadOnlyList<Violation> violations, WatchRecord watch, WatchItem item) =>
        violations.Any(v => v.Watch == watch.Id && v.Seq == item.Seq);

    /// <summary>True when a step says that a check has found this violation.</summary>
    internal static bool IsCheckOf(Violation violation, TraceStep step) =>
        step.Who == "check" && step.What.StartsWith($"{violation.Law} ", StringComparison.Ordinal);

    /// <summary>True for the last resume of a watch before a violation, if the watch delivered nothing since.</summary>
    private static bool ResumesInto(IReadOnlyList<Violation> violations, WatchRecord watch, WatchItem item)
    {
        if (item is not WatchReconnected)
        {
            return false;
        }

        var later = watch.Items.Where(other => other.Seq > item.Seq);
        var end = later.FirstOrDefault(static other => other is WatchReconnected or WatchEvents)?.Seq ?? long.MaxValue;
        return violations.Where(one => one.Watch == watch.Id).Select(static one => one.Seq ?? long.MaxValue)
            .Any(seq => seq > item.Seq && seq <= end);
    }

    /// <summary>Describes an item that a watch delivered.</summary>
    internal static string Describe(WatchItem item) => item switch
    {
        WatchCreated created => $"is created at revision {created.HeaderRevision}",
        WatchEvents events => $"delivers {string.Join("; ", events.Events)}",
        WatchProgress progress => $"reports progress at revision {progress.HeaderRevision}",
        WatchCompacted compacted => $"is canceled: compacted at revision {compacted.CompactRevision}",
        WatchCanceled canceled => $"is canceled: {canceled.Reason}",
        WatchClosed => "is stopped by its user",
        WatchReconnected resumed => DescribeResume(resumed.FromRevision),
        _ => item.ToString(),
    };

    /// <summary>Describes a reconnect, given its <see cref="WatchReconnected.FromRevision"/>.</summary>
    internal static string DescribeResume(long? fromRevision) => fromRevision switch
    {
        null => "resumes on a new stream",
        0 => "resumes on a new stream from the current revision",
        _ => $"resumes on a new stream from revision {fromRevision}",
    };

    /// <summary>The options that a request's own text leaves out, in braces; empty when none is set.</summary>
    private static string OptionsOf(object request)
    {
        var plain = request switch
        {
            PutRequest put => new PutRequest(put.Key, put.Value) { IgnoreValue = put.IgnoreValue },
            RangeRequest get => new RangeRequest(get.Range) { Revision = get.Revision },
            DeleteRangeRequest delete => new DeleteRangeRequest(delete.Range),
            WatchRequest watch => new WatchRequest(watch.Range) { StartRevision = watch.StartRevision },
            _ => request,
        };
        return CSharpLiteral.Changes(request, plain) is [_, ..] set ? $" {{ {string.Join(", ", set)} }}" : "";
    }
}
