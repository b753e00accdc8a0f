namespace Vigil.Core;

/// <summary>The next response of a watcher.</summary>
/// <param name="Fit">When the reader has the memory for it.</param>
/// <param name="LastRevision">The last revision of the buffer that the response may take.</param>
/// <param name="NextInHistory">The first revision that wasn't read from history; null if history wasn't read.</param>
internal readonly record struct PlannedBatch(BatchFit Fit, long LastRevision = 0, long? NextInHistory = null);

/// <summary>When the reader of a stream has the memory for a response.</summary>
internal enum BatchFit
{
    Now,
    Later,
    Never,
}
