using Vigil.Api;

namespace Vigil.Client;

/// <summary>The source of a watch's responses: its own server watch, or a shared one.</summary>
internal interface IWatchSource
{
    /// <summary>
    /// The first revision that was not delivered; 0 while a watch from the current revision does not know it yet.
    /// </summary>
    long Next { get; }

    /// <summary>The history to which <see cref="Next"/> refers. Only the reader may read this property.</summary>
    StoreMark Store { get; }

    /// <summary>
    /// Ends by an exception, with its reader, or when it is canceled; then without an exception, which would pass
    /// through every layer above. Can be enumerated only once.
    /// </summary>
    IAsyncEnumerable<WatchResponse> ReadAllAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Requests the watch's progress. It arrives as a progress response, on another stream if this one breaks. A source
    /// also delivers progress that nobody has requested.
    /// </summary>
    void RequestProgress(ProgressRequest request);
}
