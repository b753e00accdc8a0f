using Vigil.Api;

namespace Vigil.Client;

/// <summary>The exception that is thrown when a watch needs history that was compacted.</summary>
/// <remarks>To recover, read the keys again, and start a new watch at the revision of that read plus 1.</remarks>
public class WatchCompactedException : WatchCanceledException
{
    /// <summary>
    /// Initializes a new instance of the <see cref="WatchCompactedException"/> class with the
    /// <paramref name="response"/> that canceled the watch.
    /// </summary>
    public WatchCompactedException(WatchResponse response)
        : base(response, EtcdErrors.Compacted.Message)
    {
    }

    /// <summary>Creates the exception for history that is gone for another reason.</summary>
    private protected WatchCompactedException(WatchResponse response, string reason)
        : base(response, reason)
    {
    }

    /// <summary>Gets the lowest revision that a watch can still start from.</summary>
    public long CompactRevision => Response.CompactRevision;
}
