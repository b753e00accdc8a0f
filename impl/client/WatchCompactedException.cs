using Vigil.Api;

namespace Vigil.Client;

/// <summary>
/// A watch needs history that was compacted. Read the keys again, and watch from the revision of that response + 1.
/// </summary>
public class WatchCompactedException : WatchCanceledException
{
    /// <summary>Creates the exception for the <paramref name="response"/> that canceled the watch.</summary>
    public WatchCompactedException(WatchResponse response)
        : base(response, EtcdErrors.Compacted.Message)
    {
    }

    /// <summary>Creates the exception for history that is gone for another reason.</summary>
    private protected WatchCompactedException(WatchResponse response, string reason)
        : base(response, reason)
    {
    }

    /// <summary>The lowest revision that a watch can still start from.</summary>
    public long CompactRevision => Response.CompactRevision;
}
