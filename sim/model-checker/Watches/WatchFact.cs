using Vigil.Model;

namespace Vigil.Sim.ModelChecker;

/// <summary>What a path shows of a watch, for the HTML report. The search itself records no facts.</summary>
internal abstract record WatchFact
{
    /// <summary>A process requests a watch.</summary>
    public sealed record Started(long Id, string Process, WatchRequest Request) : WatchFact;

    /// <summary>The user of a watch gets a response, which is not checked yet.</summary>
    public sealed record Delivered(WatchResponse Response) : WatchFact;

    /// <summary>The last response has passed its check.</summary>
    public sealed record Accepted : WatchFact;

    /// <summary>The user of a watch stops reading, for a reason that the text gives.</summary>
    public sealed record Stopped(long Id, string Text) : WatchFact;
}
