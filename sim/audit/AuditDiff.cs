using Vigil.Model;
using Vigil.Sim.Harness;

namespace Vigil.Sim.Audit;

/// <summary>Runs the same steps sequentially on two servers and compares their responses.</summary>
internal static class AuditDiff
{
    private const int MaxTimes = 50;

    /// <summary>Long enough for both servers to finish all steps, even if one is slow.</summary>
    private const int SecondsMax = 600;

    /// <summary>
    /// Longer than a server takes to deliver events to a fast reader. Without the delay, a compaction could cancel a
    /// watch on only one of the two servers.
    /// </summary>
    private static readonly AuditStep Settle = new(new SleepStep(400));

    /// <summary>
    /// Combines the steps of all clients into a single client's script, without faults or anything that depends on
    /// timing.
    /// </summary>
    public static AuditPlan ToSequential(AuditPlan story)
    {
        var most = story.Clients.Max(client => client.Steps.Count);
        var steps = Enumerable.Range(0, most).SelectMany(place => story.Clients
            .Where(client => place < client.Steps.Count)
            .Select(client => client.Steps[place])
            .SelectMany(WithoutTiming));
        return story with
        {
            Members = 1,
            Clients = [new AuditClient([.. steps]) { AwaitsWatches = true }],
            Faults = [],
            SecondsMax = SecondsMax,
        };
    }

    private static AuditStep[] WithoutTiming(AuditStep step)
    {
        var plain = new AuditStep(Prompt(step.Do)) { Times = Math.Min(step.Times, MaxTimes) };
        return step.Do switch
        {
            SleepStep => [],
            CompactStep => [Settle, plain],
            _ => [plain],
        };
    }

    /// <summary>
    /// Removes what makes responses depend on timing: slow readers, cancellation after a number of responses, and
    /// leases that expire.
    /// </summary>
    private static ScriptStep Prompt(ScriptStep step) => step switch
    {
        WatchStep watch => watch with { RestMs = 0, Pace = 0 },
        StreamStep stream => stream with
        {
            Watches = [.. stream.Watches.Select(static watch => watch with { RestMs = 0, Pace = 0 })],
            CancelsAfter = 0,
        },
        GrantStep grant => grant with { Seconds = SecondsMax },
        _ => step,
    };

    /// <summary>Runs a story on both servers.</summary>
    /// <returns>The result of each server, the number of compared responses, and a line for each difference.</returns>
    public static async Task<(RoundResult[] Both, int Compared, IReadOnlyList<string> Differences)> RunAsync(
        AuditTarget one, AuditTarget other, AuditPlan story, CancellationToken stop)
    {
        var both = await Task.WhenAll(
            one.RunAsync(ToSequential(story), stop), other.RunAsync(ToSequential(story), stop));
        var (compared, differences) = Compare(both[0], both[1]);
        string[] complaints = [.. both.SelectMany(static result => result.Complaints)];
        return (both, compared, [.. complaints, .. differences]);
    }

    private static (int Compared, IReadOnlyList<string> Differences) Compare(RoundResult one, RoundResult other)
    {
        var differences = new List<string>();
        Operation[][] calls = [CallsOf(one), CallsOf(other)];
        var compared = Math.Min(calls[0].Length, calls[1].Length);
        for (var i = 0; i < compared; i++)
        {
            var (a, b) = (calls[0][i], calls[1][i]);
            if (a.Request.ToString() != b.Request.ToString())
            {
                differences.Add($"call {i}: {a.Request} against {b.Request}: earlier responses differed");
                return (i, differences);
            }

            if (Text(a) != Text(b))
            {
                differences.Add($"call {i}: {a.Request}\n  {Text(a)}\n  {Text(b)}");
            }

            if (a.Outcome.Response?.Revision != b.Outcome.Response?.Revision)
            {
                // Everything after this differs too.
                return (i, differences);
            }
        }

        var compacted = calls[0].Where(static call => call.Outcome.IsOk)
            .Select(static call => call.Request).OfType<CompactRequest>()
            .Select(static compact => compact.Revision).DefaultIfEmpty().Max();

        for (var i = 0; i < Math.Min(one.History.Watches.Count, other.History.Watches.Count); i++)
        {
            compared++;
            var (a, b) = (Parts(one.History.Watches[i], compacted), Parts(other.History.Watches[i], compacted));
            if (!a.SequenceEqual(b))
            {
                var same = a.Zip(b).TakeWhile(static pair => pair.First == pair.Second).Count();
                differences.Add($"{one.History.Watches[i]}, after {same} equal events\n  "
                    + $"{a.ElementAtOrDefault(same) ?? "nothing"}\n  {b.ElementAtOrDefault(same) ?? "nothing"}");
            }
        }

        return (compared, differences);
    }

    private static Operation[] CallsOf(RoundResult result) =>
        [.. result.History.Operations.Where(operation => operation.IsOfClient)];

    private static string Text(Operation operation) =>
        operation.Outcome.Response is { } response
            ? $"{ResponseText.Of(response)} at {response.Revision}"
            : "no response";

    /// <summary>
    /// Describes everything that a watch delivered, regardless of how it was split into responses, and how it ended.
    /// </summary>
    /// <param name="watch">The watch.</param>
    /// <param name="compacted">
    /// The last compacted revision. Servers may or may not know the previous pairs of events before it.
    /// </param>
    private static string[] Parts(WatchRecord watch, long compacted)
    {
        var events = watch.Items.OfType<WatchEvents>().SelectMany(item => item.Events)
            .Select(change =>
                change.PrevKv is { } old && old.ModRevision > compacted ? $"{change}, before: {old}" : $"{change}");
        string[] last = watch.Items.Count == 0 ? [] : watch.Items[^1] switch
        {
            WatchCompacted end => [$"compacted at {end.CompactRevision}"],
            WatchCanceled canceled => [$"ended: {canceled.Reason}"],
            _ => [],
        };
        return [.. events, .. last];
    }
}
