using System.Text.RegularExpressions;
using Google.Protobuf;
using Vigil.Api;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Etcd;

/// <summary>The moment at which a message of a call is observed.</summary>
[Flags]
internal enum MessageMoment
{
    /// <summary>A request is about to depart.</summary>
    BeforeRequest = 1,

    /// <summary>The request has taken effect, and a response or an event is about to depart.</summary>
    BeforeResponse = 2,

    /// <summary>A response or an event has arrived, and the client begins to process it.</summary>
    AfterResponse = 4,

    /// <summary>The client's code has taken a step since a response or an event arrived.</summary>
    InHandler = 8,
}

/// <summary>A message of a client's call, at which a fault can begin.</summary>
/// <param name="Client">The client.</param>
/// <param name="Call">The call.</param>
/// <param name="Moment">The moment.</param>
/// <param name="Request">The call's latest request.</param>
/// <param name="Frame">The message.</param>
internal sealed partial record CallMessage(
    ClientView Client, Exchange Call, MessageMoment Moment, Frame Request, Frame Frame)
{
    /// <summary>This step of a handler and all later steps share a name.</summary>
    private const int MaxNamedStep = 3;

    /// <summary>The number of the handler's step, from 1; 0 at any other moment.</summary>
    public int Step { get; init; }

    /// <summary>Whether this is a message of Vigil.Client's periodic check, which the program doesn't see.</summary>
    public bool IsOfWatchCheck
    {
        get => field && Moment != MessageMoment.InHandler;
        init;
    }

    /// <summary>Whether the response to a read or to the creation of a watch is about to depart.</summary>
    public bool IsAnswerWithoutEffect => Moment == MessageMoment.BeforeResponse && EtcdMessages.OnlyReads(Call.Method)
        && EtcdMessages.Decode(Call.Method, isRequest: false, Frame)
            is RangeResponse or WatchResponse { Created: true };

    /// <summary>Whether a fault that begins here can hide the outcome of a write from the client.</summary>
    public bool MayLoseOutcome => Pipe is not null && !EtcdMessages.OnlyReads(Call.Method);

    /// <summary>The pipe that can hold the message back; null if the message has arrived.</summary>
    public Pipe? Pipe => Moment switch
    {
        MessageMoment.BeforeRequest => Call.Requests,
        MessageMoment.BeforeResponse => Call.Responses,
        _ => null,
    };

    /// <summary>Returns a name that similar messages share; null for the progress and the end of a watch.</summary>
    /// <param name="prefix">The prefix of generated keys, which all count as the same key; null for none.</param>
    public string? Name(string? prefix)
    {
        var isRequest = Moment == MessageMoment.BeforeRequest;
        var isWatch = Call.Method == EtcdMessages.WatchMethod;
        var content = EtcdMessages.Decode(Call.Method, isRequest || !isWatch, isWatch ? Frame : Request);
        var name = content switch
        {
            WatchRequest { CreateRequest: { } watch } => $"watch {NameOf(watch.Key, prefix)}",
            WatchResponse { Created: true } => "a new watch",
            WatchResponse { Events: [var first, var second, ..] }
                when Step > 0 && first.Kv.ModRevision == second.Kv.ModRevision => "several events of one revision",
            WatchResponse { Events: [var first, ..] } => $"an event of {NameOf(first.Kv.Key, prefix).Split('/')[0]}",
            _ when isWatch => null,
            RangeRequest range => $"{(range.CountOnly ? "count" : "read")} {NameOf(range.Key, prefix)}",
            PutRequest put => $"put {NameOf(put.Key, prefix)}",
            DeleteRangeRequest delete => $"delete {NameOf(delete.Key, prefix)}",
            TxnRequest txn => $"txn {(txn.Success is [var first, ..] ? NameOf(first, prefix) : "without operations")}",
            _ => Call.Method[(Call.Method.LastIndexOf('/') + 1)..],
        };
        var moment = Moment switch
        {
            MessageMoment.BeforeRequest => "before",
            MessageMoment.BeforeResponse => "during",
            MessageMoment.AfterResponse => "after",
            _ => $"in step {Math.Min(Step, MaxNamedStep)} after",
        };
        return name is null ? null : $"{moment} {name}";
    }

    private static string NameOf(RequestOp operation, string? prefix) => operation switch
    {
        { RequestPut: { } put } => $"put {NameOf(put.Key, prefix)}",
        { RequestDeleteRange: { } delete } => $"delete {NameOf(delete.Key, prefix)}",
        { RequestRange: { } range } => $"read {NameOf(range.Key, prefix)}",
        _ => "txn",
    };

    /// <summary>Omits the parts of a key that differ between executions.</summary>
    private static string NameOf(ByteString key, string? prefix)
    {
        var text = key.ToStringUtf8();
        var start = prefix is [_, ..] ? text.IndexOf(prefix, StringComparison.Ordinal) : -1;
        return Identifier().Replace(start < 0 ? text : text[..start] + prefix, "#");
    }

    /// <summary>A word with a digit, or a last segment that can be a short name or a hexadecimal number.</summary>
    [GeneratedRegex(@"[\w-]*\d[\w-]*|(?<=/)([a-f]+|\w)$")]
    private static partial Regex Identifier();
}
