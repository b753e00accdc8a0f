using Vigil.Model;

namespace Vigil.Sim.Harness;

/// <summary>
/// Something that happened to a watch as its user sees it. Every kind of item is defined in this file.
/// </summary>
/// <param name="Seq">The sequence number in the history.</param>
/// <param name="At">The virtual time.</param>
internal abstract record WatchItem(long Seq, TimeSpan At);

/// <summary>The watch was created.</summary>
/// <param name="Seq">The sequence number in the history.</param>
/// <param name="At">The virtual time.</param>
/// <param name="HeaderRevision">
/// The store's revision at that time; a watch without a start revision delivers what comes after it.
/// </param>
internal sealed record WatchCreated(long Seq, TimeSpan At, long HeaderRevision) : WatchItem(Seq, At);

/// <summary>One response with events.</summary>
/// <param name="Seq">The sequence number in the history.</param>
/// <param name="At">The virtual time.</param>
/// <param name="HeaderRevision">The revision in the response header; at least that of the last event.</param>
/// <param name="Events">The events, at least one, with fragments reassembled.</param>
internal sealed record WatchEvents(long Seq, TimeSpan At, long HeaderRevision, IReadOnlyList<WatchEvent> Events)
    : WatchItem(Seq, At);

/// <summary>A progress notification.</summary>
/// <param name="Seq">The sequence number in the history.</param>
/// <param name="At">The virtual time.</param>
/// <param name="HeaderRevision">Everything up to and including this revision was delivered.</param>
internal sealed record WatchProgress(long Seq, TimeSpan At, long HeaderRevision) : WatchItem(Seq, At)
{
    /// <summary>True when the client had requested it.</summary>
    public bool IsAnswer { get; init; }
}

/// <summary>The watch was canceled because the history it needs next was compacted.</summary>
/// <param name="Seq">The sequence number in the history.</param>
/// <param name="At">The virtual time.</param>
/// <param name="CompactRevision">
/// The compacted revision, which is the first one that a new watch can start from.
/// </param>
internal sealed record WatchCompacted(long Seq, TimeSpan At, long CompactRevision) : WatchItem(Seq, At);

/// <summary>The server refused or canceled the watch for another reason.</summary>
/// <param name="Seq">The sequence number in the history.</param>
/// <param name="At">The virtual time.</param>
/// <param name="Reason">The server's message; may be empty.</param>
internal sealed record WatchCanceled(long Seq, TimeSpan At, string Reason) : WatchItem(Seq, At);

/// <summary>The user stopped the watch.</summary>
/// <param name="Seq">The sequence number in the history.</param>
/// <param name="At">The virtual time.</param>
internal sealed record WatchClosed(long Seq, TimeSpan At) : WatchItem(Seq, At);

/// <summary>The client lost the stream and resumed on a new one, which its user does not notice.</summary>
/// <param name="Seq">The sequence number in the history.</param>
/// <param name="At">The virtual time.</param>
/// <param name="FromRevision">The revision that it resumes from; 0 for the current one, and null if unknown.</param>
internal sealed record WatchReconnected(long Seq, TimeSpan At, long? FromRevision) : WatchItem(Seq, At);
