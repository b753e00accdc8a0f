using System.Text.RegularExpressions;
using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Etcd;

/// <summary>Rewrites one trace, so that a call to etcd takes one line with its keys and revisions.</summary>
/// <remarks>
/// Raft, TCP segments that arrive, the script's own calls, and successful probes of watches are omitted.
/// </remarks>
/// <param name="members">The names of the members.</param>
internal sealed partial class EtcdTrace(IReadOnlyList<string> members)
{
    /// <summary>Ends the line of a call that had no connection.</summary>
    public const string Refused = " … Unavailable: connection refused";

    /// <summary>In a longer trace, lines that differ only in their numbers are merged.</summary>
    private const int MaxPlainLines = 20;

    /// <summary>Fewer similar lines are all kept, because each line may matter.</summary>
    private const int MinSimilarLines = 5;

    /// <summary>A segment that was sent later may just be on its way.</summary>
    private static readonly TimeSpan MinStall = TimeSpan.FromSeconds(1);

    private readonly List<TraceLine> _lines = [];

    /// <summary>The labels of the revisions that the line of a client's write already shows.</summary>
    private readonly HashSet<string> _shownRevisions = new(StringComparer.Ordinal);

    /// <summary>The first key of each watch so far, which Vigil.Client reads periodically.</summary>
    private readonly HashSet<(string Client, ByteString Key)> _watched = [];

    /// <summary>The successful renewals of each client's leases.</summary>
    private readonly OrderedDictionary<(string Client, long Lease), List<MessageRecord>> _renewals = [];

    /// <summary>Returns the rewritten lines, in order.</summary>
    public IReadOnlyList<TraceLine> Rewrite(IReadOnlyList<TraceLine> lines)
    {
        var byKind = lines.ToLookup(line => line.Message?.Record is { } message
            && (members.Contains(message.From) || members.Contains(message.To)));
        var messages = byKind[true].Select(static line => line.Message?.Record).OfType<MessageRecord>();
        foreach (var call in messages.Where(IsOfClient).OrderBy(static one => one.Id).GroupBy(static one => one.Call))
        {
            AddCall(call);
        }

        AddRenewals();
        _lines.AddRange(byKind[false].Where(line => line.Who != StoreHistory.TraceName
            || !_shownRevisions.Contains($"{line.What.Split(':')[0]}: ")));

        // On machines, only its TCP segments show a call that is refused, or that never reaches a member.
        var stalledBefore = lines.Max(static line => line.At) - MinStall;
        _lines.AddRange(byKind[true].Where(line => line.Message?.Record is { Words: { } words } segment
            && (words.StartsWith("refuses", StringComparison.Ordinal)
                || (members.Contains(segment.To) && (segment.IsLost || segment.Ended is null)
                    && segment.Sent.At < stalledBefore && !words.StartsWith("resets", StringComparison.Ordinal)))));
        var merged = CountRepetitions(_lines.OrderBy(static line => line.Place.Order));
        return merged.Count > MaxPlainLines ? OmitSimilar(merged) : merged;
    }

    /// <summary>Keeps only the first and the last line of a heartbeat or a burst.</summary>
    /// <remarks>A write after a fault may come from a former leader, so each fault begins new groups.</remarks>
    private static List<TraceLine> OmitSimilar(List<TraceLine> lines)
    {
        var result = lines.ConvertAll(static line => (TraceLine?)line);
        var faults = lines.Index().Where(static entry => entry.Item.IsOfSearch).Select(entry => entry.Index).ToList();
        var groups = Enumerable.Range(0, lines.Count).Except(faults).GroupBy(index => (
            Number().Replace($"{lines[index].Who} {lines[index].What}", ""),
            lines[index].IsRoutine ? 0 : faults.Count(fault => fault < index)));
        foreach (var similar in groups.Select(Enumerable.ToList).Where(static group => group.Count >= MinSimilarLines))
        {
            var first = lines[similar[0]];
            result[similar[0]] = first with { What = $"{first.What} ({similar.Count - 2} similar lines are omitted)" };
            similar[1..^1].ForEach(index => result[index] = null);
        }

        return [.. result.OfType<TraceLine>()];
    }

    [GeneratedRegex(@"(?<=lease )[0-9a-f]+\b|\d+")]
    private static partial Regex Number();

    /// <summary>Merges the equal messages of a retry loop, as long as nothing else happens.</summary>
    private static List<TraceLine> CountRepetitions(IEnumerable<TraceLine> lines)
    {
        var result = new List<TraceLine>();
        var seen = new Dictionary<(string Who, string What), (int Index, int Count)>();
        foreach (var line in lines)
        {
            if (line.Message is null && !line.What.EndsWith(Refused, StringComparison.Ordinal))
            {
                seen.Clear();
                result.Add(line);
            }
            else if (seen.TryGetValue((line.Who, line.What), out var first))
            {
                seen[(line.Who, line.What)] = (first.Index, first.Count + 1);
                result[first.Index] = result[first.Index] with { What = $"{line.What} ({first.Count + 1} times)" };
            }
            else
            {
                seen[(line.Who, line.What)] = (result.Count, 1);
                result.Add(line);
            }
        }

        return result;
    }

    private static IMessage? Decode(MessageRecord message) =>
        EtcdMessages.Decode(message.Method, message.IsRequest, message.Frame);

    private static string DescribeRequest(MessageRecord request) => EtcdText.OfRequest(request.Method, Decode(request));

    private bool IsOfClient(MessageRecord message)
    {
        var caller = message.IsRequest ? message.From : message.To;
        return message.Words is null && caller != TestExecution.Name && !members.Contains(caller);
    }

    /// <summary>Whether Vigil.Client may have sent a request to check the member of a watch.</summary>
    private bool IsProbe(MessageRecord request) => Decode(request) switch
    {
        RangeRequest { CountOnly: true, RangeEnd.IsEmpty: true } count => _watched.Contains((request.From, count.Key)),
        StatusRequest => _watched.Any(watch => watch.Client == request.From),
        _ => false,
    };

    private void AddCall(IEnumerable<MessageRecord> call)
    {
        var unanswered = new Queue<MessageRecord>();
        var hasLost = false;
        foreach (var message in call)
        {
            var content = Decode(message);
            if (!message.IsRequest)
            {
                var isReply = content is not WatchResponse { Created: false };

                // The first lost response shows that the client got none of the later events either.
                if (isReply || !(hasLost && message.IsLost))
                {
                    AddResponse(isReply && unanswered.Count > 0 ? unanswered.Dequeue() : null, message, content);
                }

                hasLost |= message.IsLost;
            }
            else if (content is not (null or WatchRequest { CreateRequest: null }))
            {
                unanswered.Enqueue(message);
                if (content is WatchRequest { CreateRequest: { } watch })
                {
                    _watched.Add((message.From, watch.Key));
                }
            }
        }

        foreach (var request in unanswered)
        {
            Add(request, request.Sent, request, $"{DescribeRequest(request)} … no response");
        }
    }

    private void AddResponse(MessageRecord? request, MessageRecord response, IMessage? content)
    {
        var status = response.Frame.Status;
        if (content is LeaseKeepAliveResponse { TTL: > 0 } renewal)
        {
            _renewals.TryAdd((response.To, renewal.ID), []);
            _renewals[(response.To, renewal.ID)].Add(request ?? response);
            return;
        }

        if (content is null && status.StatusCode == StatusCode.OK)
        {
            return;
        }

        if (content is RangeResponse or StatusResponse && !response.IsLost && request is not null && IsProbe(request))
        {
            return;
        }

        if (EtcdMessages.WrittenRevision(content) is { } revision)
        {
            _shownRevisions.Add(StoreHistory.LabelOf(revision));
        }

        var result = content is null ? $"{status.StatusCode}: {status.Detail}" : EtcdText.OfResponse(content);
        result += response.IsLost ? " (response lost)" : response.Ended is null ? " (in flight)" : "";
        if (request is not null)
        {
            Add(request, response.Sent, response, $"{DescribeRequest(request)} … {result}");
            _lines[^1] = _lines[^1] with
            {
                IsRoutine = !response.IsLost && content is RangeResponse or TxnResponse or StatusResponse
                    && EtcdMessages.WrittenRevision(content) is null,
            };
            return;
        }

        var place = response is { IsLost: false, Ended: { } arrival } ? arrival : response.Sent;
        var stream = content is null ? $"{EtcdText.OfRequest(response.Method, request: null)} fails with " : "";
        Add(response, place, response, stream + result);
    }

    /// <summary>Adds one line for each lease, at its last renewal.</summary>
    private void AddRenewals()
    {
        foreach (var ((_, lease), renewals) in _renewals)
        {
            var (first, last) = (renewals.Min(static one => one.Sent.At), renewals.OrderBy(one => one.Id).Last());
            var count = renewals.Count == 1 ? "" : $" ({renewals.Count} times since {TraceLine.Seconds(first)})";
            Add(last, last.Sent, last, $"renew lease {lease:x} … done{count}");
        }
    }

    /// <summary>Adds a line with the direction of one message. The HTML report draws the other message.</summary>
    private void Add(MessageRecord direction, LogPlace place, MessageRecord drawn, string text) => _lines.Add(
        new TraceLine(place.At, $"{direction.From} → {direction.To}", text) { Place = place, Message = (drawn, text) });
}
