using Vigil.Api;

namespace Vigil.Client;

/// <summary>Observes the internals of a watch, for the simulator to check.</summary>
internal interface IWatchObserver
{
    /// <summary>A stream broke, and the watch continues on another one.</summary>
    /// <param name="attempt">The number of consecutive streams that failed; at least 1.</param>
    /// <param name="fromRevision">The start revision of the new stream; 0 for the current one.</param>
    void Reconnected(int attempt, long fromRevision);

    /// <summary>The watch leaves its server watch, and will create another one. Retries don't count.</summary>
    /// <param name="reason">Why it does so, as a clause.</param>
    void Leaving(string reason)
    {
    }

    /// <summary>The server sent events again, or events that were not requested; they are not delivered.</summary>
    void Disbelieved(long headerRevision, IReadOnlyList<Event> events);

    /// <summary>The server reported progress below what was already delivered; it is not delivered.</summary>
    void DisbelievedProgress(long revision);
}
