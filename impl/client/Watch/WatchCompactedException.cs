using Vigil.Api;
using Vigil.Client;

// The package imports this namespace, so that users of the client and of the embedded store catch the same type.
namespace Vigil;

/// <summary>The exception that is thrown when a watch needs history that was compacted.</summary>
/// <remarks>
/// The watch has delivered all events that precede the missing history. To recover, read the keys again, and start a
/// new watch at the revision of that read plus 1.
/// </remarks>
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

    /// <summary>Creates the exception of a <c>VigilStore</c>, which has its own advice.</summary>
    internal WatchCompactedException(long compactRevision, string message, Exception? cause)
        : base(
            new WatchResponse { Header = new(), Canceled = true, CompactRevision = compactRevision },
            EtcdErrors.Compacted.Message,
            message,
            cause)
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
