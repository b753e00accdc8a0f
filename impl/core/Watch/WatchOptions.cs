namespace Vigil.Core;

/// <summary>Specifies which events a watcher delivers.</summary>
public sealed record WatchOptions
{
    /// <summary>Gets the keys to watch. A watcher with an empty range is rejected.</summary>
    public required KeyRange Range { get; init; }

    /// <summary>Gets the first revision to deliver, or 0 to start with the next revision that is written.</summary>
    /// <remarks>
    /// If the revision is in the future, the watcher waits for it. If the revision is less than the compacted revision,
    /// the watcher is canceled immediately.
    /// </remarks>
    public long StartRevision { get; init; }

    /// <summary>Gets a value that indicates whether events include the previous key-value pair.</summary>
    public bool PrevKv { get; init; }

    /// <summary>Gets a value that indicates whether the watcher omits put events.</summary>
    public bool NoPut { get; init; }

    /// <summary>Gets a value that indicates whether the watcher omits delete events.</summary>
    public bool NoDelete { get; init; }

    /// <summary>Gets the ID of the watcher on its stream, or 0 to let the stream assign an ID.</summary>
    /// <remarks>
    /// The stream assigns the next free ID, starting at 0. A watcher whose ID is already in use is rejected.
    /// </remarks>
    public long WatchId { get; init; }

    /// <summary>
    /// Gets a value that indicates whether the watcher receives progress responses from
    /// <see cref="WatchStream.NotifyProgress"/>.
    /// </summary>
    public bool ProgressNotify { get; init; }

    /// <summary>Gets a value that indicates whether the transport can split a large response into fragments.</summary>
    /// <remarks>The store itself never splits a response. It only passes this option on with the events.</remarks>
    public bool Fragment { get; init; }
}
