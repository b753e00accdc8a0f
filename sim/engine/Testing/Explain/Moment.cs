using System.Text.Json.Serialization;

namespace Vigil.Sim.Engine;

/// <summary>The kinds of moments.</summary>
internal enum MomentKind
{
    /// <summary>A thread runs, a test writes a note, or a test fails.</summary>
    Note,

    /// <summary>A client calls.</summary>
    Call,

    /// <summary>A client's call returns.</summary>
    Answer,

    /// <summary>A user starts a watch.</summary>
    Watch,

    /// <summary>A watch delivers something to its user.</summary>
    Delivered,

    /// <summary>A fault starts or ends.</summary>
    Fault,

    /// <summary>A process sends a message.</summary>
    Send,

    /// <summary>A process receives a message.</summary>
    Arrive,

    /// <summary>A message is lost.</summary>
    Lost,

    /// <summary>A revision is created, at the latest: the server's next message reflects it.</summary>
    Write,
}

/// <summary>Something that happened on one process, which the page can navigate to.</summary>
internal sealed record Moment
{
    /// <summary>The index among the moments, from 0.</summary>
    public int Id { get; init; }

    /// <summary>The number of the step of the trace that it belongs to; 0 if the trace omits it.</summary>
    public int Step { get; init; }

    /// <summary>The <see cref="LogPlace.Order"/> of its event.</summary>
    [JsonIgnore]
    public int Order { get; init; }

    /// <summary>The kind of moment.</summary>
    public required MomentKind Kind { get; init; }

    /// <summary>The name of the process.</summary>
    public required string Lane { get; init; }

    /// <summary>A description.</summary>
    public required string Text { get; init; }

    /// <summary>The number of the latest history record at that time, or of its line in a test's story.</summary>
    public required long Seq { get; init; }

    /// <summary>The virtual time, in milliseconds.</summary>
    public required double Ms { get; init; }

    /// <summary>The number of choices made before it.</summary>
    public required int Choices { get; init; }

    /// <summary>The keys involved; empty for none.</summary>
    public IReadOnlyList<string> Keys { get; init; } = [];

    /// <summary>The ID of the operation; −1 for none.</summary>
    public int Operation { get; init; } = -1;

    /// <summary>The ID of the watch; −1 for none.</summary>
    public int WatchId { get; init; } = -1;

    /// <summary>The ID of the message; −1 for none.</summary>
    public int Message { get; init; } = -1;

    /// <summary>The moment that sent what this moment receives, if both are steps; −1 for none.</summary>
    public int Source { get; init; } = -1;

    /// <summary>The index of the fault; −1 for none.</summary>
    public int Fault { get; init; } = -1;

    /// <summary>The revision that was created; 0 for none.</summary>
    public long Revision { get; init; }

    /// <summary>Whether it concerns a message without new information. Such moments are omitted first.</summary>
    [JsonIgnore]
    public bool IsRoutine { get; init; }

    /// <summary>True when a violation refers to it.</summary>
    public bool IsBroken { get; init; }

    /// <summary>True when the violation could depend on it, because it happened before.</summary>
    public bool IsCausal { get; init; }

    /// <summary>Creates the moment at a recorded place.</summary>
    public static Moment At(LogPlace place, MomentKind kind, string lane, string text) => new()
    {
        Kind = kind,
        Lane = lane,
        Text = text,
        Order = place.Order,
        Seq = place.Seq,
        Ms = place.At.TotalMilliseconds,
        Choices = place.Choices,
    };
}
