using Vigil.Core;

namespace Vigil.Embedded;

/// <summary>A watch whose enumerations all begin at the same start.</summary>
internal interface IStoreWatch
{
    /// <summary>Delivers single events. The options must not ask for snapshots.</summary>
    IAsyncEnumerable<Event> ReadEventsAsync(CancellationToken cancellationToken);

    /// <summary>Delivers whole revisions and snapshots.</summary>
    IAsyncEnumerable<StoreWatchResponse> ReadResponsesAsync(CancellationToken cancellationToken);
}
