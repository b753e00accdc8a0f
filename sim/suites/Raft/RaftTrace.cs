using System.Text.RegularExpressions;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Suites;

/// <summary>Condenses the events of a Raft execution, and assigns each event to its node.</summary>
internal static partial class RaftTrace
{
    /// <summary>Omits the rounds and the spare nodes, and counts a node's ticks until they make it send.</summary>
    public static List<RaftEvent> Condense(IReadOnlyList<RaftEvent> events)
    {
        var involved = events.Select(static line => Message().Match(line.Text)).Where(static match => match.Success)
            .SelectMany(static match => new[] { match.Groups["from"].Value, match.Groups["to"].Value })
            .Append("1").ToHashSet();
        Dictionary<string, int> ticks = [];
        List<RaftEvent> lines = [];
        foreach (var line in events.Where(static line => !line.Text.StartsWith("round ", StringComparison.Ordinal)))
        {
            var node = Subject().Match(line.Text).Groups["node"].Value;
            if (node.Length > 0 && !involved.Contains(node) && !line.Text.StartsWith(' '))
            {
                continue;
            }

            if (line.Text == $"n{node} ticks")
            {
                ticks[node] = ticks.GetValueOrDefault(node) + 1;
                continue;
            }

            var sender = Message().Match(line.Text) is { Success: true } message
                && message.Groups["kind"].Value is "PreVote" or "Vote" or "Heartbeat"
                    ? message.Groups["from"].Value
                    : "";
            if (ticks.Remove(sender, out var count))
            {
                var text = $"n{sender} has ticked {(count == 1 ? "once" : $"{count} times")}";
                lines.Add(line with { Text = text, After = line.Before });
            }

            lines.Add(line);
        }

        return lines;
    }

    /// <summary>Returns the states of the nodes after an event, for the HTML report.</summary>
    public static IEnumerable<StepFact> FactsOf(RaftEvent line, int index) =>
        line.After.Select(state => new StepFact((2 * index) + 1, state));

    /// <summary>Converts an event for the HTML report. A message becomes an arrow that ends at its arrival.</summary>
    public static TraceLine ToTraceLine(RaftEvent line, int index)
    {
        var (before, place) = (PlaceOf(2 * index), PlaceOf((2 * index) + 1));
        var text = line.Text.Trim();
        if (Message().Match(text) is not { Success: true } match)
        {
            var subject = Subject().Match(text);
            var who = subject.Success ? $"n{subject.Groups["node"]}" : line.Process;
            return new TraceLine(At: null, who, text[subject.Length..]) { Place = place };
        }

        var (from, to) = ($"n{match.Groups["from"]}", $"n{match.Groups["to"]}");
        var words = text[match.Groups["kind"].Index..];
        var message = new MessageRecord(index, from, to, method: "", call: 0, isRequest: true, Frame.Headers(), before);
        if (!text.EndsWith("delayed", StringComparison.Ordinal))
        {
            message.End(place, isLost: text.EndsWith("lost", StringComparison.Ordinal));
        }

        return new TraceLine(At: null, $"{from} → {to}", words) { Place = place, Message = (message, words) };

        LogPlace PlaceOf(int order) => new() { Order = order, Choices = line.Choices };
    }

    [GeneratedRegex(@"^(?<from>\d+)->(?<to>\d+) (?<kind>\w+)")]
    private static partial Regex Message();

    [GeneratedRegex(@"^ *n(?<node>\d+) ")]
    private static partial Regex Subject();
}
