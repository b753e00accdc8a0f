namespace Vigil.Seams;

/// <summary>A directory that can also be locked for reading, and measured.</summary>
internal interface IDirectory : IDisk
{
    /// <summary>Takes a lock that excludes only writers. Returns null if a writer holds the directory.</summary>
    IDisposable? TryLockShared();

    /// <summary>The bytes that can still be written to the directory's file system, and its size.</summary>
    (long Free, long Total) MeasureSpace();
}
