using Grpc.Core;

namespace Vigil.Sim.Engine;

/// <summary>Records what happens in one execution for its report. It does not influence the execution.</summary>
internal sealed class TraceRecorder
{
    private readonly List<TraceLine> _added = [];

    public MessageLog Messages { get; init; } = new();

    /// <summary>The beginning of the names of methods whose messages are left out; null for none.</summary>
    public string? OmittedMethods { get; set; }

    /// <summary>Formats the payload of a message; null to use the ToString method of the message's type.</summary>
    public Func<MessageRecord, string>? FormatPayload { get; init; }

    /// <summary>Rewrites the lines of a report in the terms of a protocol. By default, nothing changes.</summary>
    public Func<IReadOnlyList<TraceLine>, IReadOnlyList<TraceLine>> Rewrite { get; set; } = static lines => lines;

    public void Add(string who, string text) => _added.Add(Line(Messages.Noted(), who, text));

    /// <summary>The recorded events, in order.</summary>
    public IReadOnlyList<TraceLine> Lines(SimNetwork network) =>
    [
        .. _added.CopySoFar()
            .Concat(Messages.Messages.CopySoFar().Where(IsShown).Select(one => Line(one, Words(one, network))))
            .OrderBy(static line => line.Place.Order),
    ];

    private static TraceLine Line(LogPlace place, string who, string text) =>
        new(place.At, who, text) { Place = place };

    private static TraceLine Line(MessageRecord message, string words)
    {
        var (place, outcome) = message switch
        {
            { Ended: null } => (message.Sent, ", still in flight at the end"),
            { IsLost: true } => (message.Sent, ", lost"),

            // The time of sending matters only if something else happened in between.
            { Ended: { } ended } when ended.Order == message.Sent.Order + 1 => (ended, ""),
            { Ended: { } ended } => (ended, $" (sent at {TraceLine.Seconds(message.Sent.At)})"),
        };
        return Line(place, $"{message.From} → {message.To}", words + outcome) with { Message = (message, words) };
    }

    private bool IsShown(MessageRecord message) => !message.IsHidden
        && (OmittedMethods is null || !message.Method.StartsWith(OmittedMethods, StringComparison.Ordinal));

    private string Words(MessageRecord message, SimNetwork network)
    {
        var name = message.Method[(message.Method.LastIndexOf('/') + 1)..];
        var frame = message.Frame;
        return message.Words ?? frame.Kind switch
        {
            FrameKind.Headers => $"{name} starts",
            FrameKind.HalfClose => $"{name} gets no more requests",
            FrameKind.Reset => $"{name} is canceled",
            FrameKind.Trailers when frame.Status.StatusCode != StatusCode.OK =>
                $"{name} fails: {frame.Status.StatusCode}, {frame.Status.Detail}",
            FrameKind.Trailers when FormatPayload is not null && frame.Payload.Length == 0 => $"{name} is done",
            _ when FormatPayload is { } format => $"{name} {(message.IsRequest ? "" : "returns ")}{format(message)}",
            FrameKind.Trailers when network.ServerOf(message.From)?.WordsOf(message.Method) is { } words =>
                frame.Payload.Length == 0 ? $"{name} is done" : $"{name} returns {words.Response(frame.Payload)}",
            FrameKind.Message when network.ServerOf(message.To)?.WordsOf(message.Method) is { } words =>
                $"{name} {words.Request(frame.Payload)}",
            FrameKind.Message when network.ServerOf(message.From)?.WordsOf(message.Method) is { } words =>
                $"{name} returns {words.Response(frame.Payload)}",
            _ => $"{name}, {frame.Payload.Length} bytes",
        };
    }
}
