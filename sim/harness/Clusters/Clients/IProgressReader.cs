namespace Vigil.Sim.Harness;

/// <summary>A reader of watches that may have requested progress notifications.</summary>
internal interface IProgressReader
{
    /// <summary>
    /// Readers that pause longer than this between responses, in milliseconds, are not checked for timely
    /// notifications.
    /// </summary>
    const int MaxRestMs = 1_000;

    /// <summary>Gets whether it waits for a response, or for its first notification since the calm began.</summary>
    bool IsWaiting { get; }

    /// <summary>Called when writes and faults have ended.</summary>
    void CalmBegins();

    /// <summary>Checks, several intervals later, that every watch that requested notifications received one.</summary>
    /// <param name="newest">The store's revision. Watches that start above it get no notifications.</param>
    /// <param name="answersRequests">
    /// Whether the server answers every request for progress; etcd drops one while a watch of the stream is behind.
    /// </param>
    void CheckNotified(long newest, bool answersRequests);
}
