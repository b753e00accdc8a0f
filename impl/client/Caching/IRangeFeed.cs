using Vigil.Api;

namespace Vigil.Client.Caching;

/// <summary>The watch behind a <see cref="RangeCache"/>. It is enumerated once.</summary>
internal interface IRangeFeed
{
    /// <summary>Delivers a snapshot, and then events, progress and further snapshots, until it fails.</summary>
    IAsyncEnumerable<WatchResponse> Responses { get; }

    /// <summary>Requests a response with the store's revision.</summary>
    /// <remarks>Any thread may call it. The request can be lost.</remarks>
    Task RequestProgressAsync();

    /// <summary>Waits before the next request for progress, after a number of earlier requests.</summary>
    Task PauseAsync(int requests, CancellationToken cancellationToken);
}
