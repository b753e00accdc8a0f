namespace Vigil.Api;

/// <content>Properties that are derived from a response's fields, and the client's snapshot.</content>
public sealed partial class WatchResponse
{
    /// <summary>
    /// The contents of the whole range as of <c>Header.Revision</c>, if the client delivers them in place of history.
    /// They replace everything that was known about the range. Null in all other responses; never sent over the
    /// network.
    /// </summary>
    public RangeResponse? Snapshot { get; set; }

    /// <summary>
    /// True if the response only reports progress: everything up to <c>Header.Revision</c>, inclusive, was delivered.
    /// </summary>
    public bool IsProgressNotify =>
        Events.Count == 0 && !Created && !Canceled && CompactRevision == 0 && Snapshot is null;

    /// <summary>Whether this is requested progress from a server that can send it ahead of earlier events.</summary>
    internal bool MayOvertakeEvents { get; set; }

    /// <summary>The client's position after this response. This assembly can't name its type.</summary>
    internal object? ClientPosition { get; set; }
}
