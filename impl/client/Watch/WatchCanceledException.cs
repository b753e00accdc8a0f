using Vigil.Api;

namespace Vigil.Client;

/// <summary>
/// The exception that is thrown when the server cancels a watch for a reason that a retry would not resolve.
/// </summary>
public class WatchCanceledException : Exception
{
    /// <summary>
    /// Initializes a new instance of the <see cref="WatchCanceledException"/> class with the
    /// <paramref name="response"/> that canceled the watch.
    /// </summary>
    public WatchCanceledException(WatchResponse response)
        : this(response, response.CancelReason)
    {
    }

    /// <summary>Creates the exception with a reason that the response itself does not contain.</summary>
    private protected WatchCanceledException(
        WatchResponse response, string reason, string? message = null, Exception? cause = null)
        : base(message ?? $"The server canceled the watch{(reason.Length == 0 ? "." : $": {reason}")}", cause)
    {
        Response = response;
        Reason = reason;
    }

    /// <summary>
    /// Gets the reason for the cancellation, in etcd's wording. The string is empty if the server gave no reason.
    /// </summary>
    public string Reason { get; }

    /// <summary>Gets the response that canceled the watch.</summary>
    public WatchResponse Response { get; }
}
