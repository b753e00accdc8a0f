using Grpc.Core;

// The package imports this namespace, so that users of the client and of the embedded store catch the same type.
namespace Vigil;

/// <summary>The exception that describes why the holder of a lease can no longer rely on the lease.</summary>
/// <remarks>
/// <see cref="Exception.InnerException"/> is the rejection of a renewal, the failure of the last attempt, or the reason
/// why the client or the store has closed. It is <see langword="null"/> if there was no such error.
/// </remarks>
public sealed class LeaseLostException : Exception
{
    /// <summary>Initializes a new instance of the <see cref="LeaseLostException"/> class.</summary>
    /// <param name="message">The message that describes the loss and how to recover.</param>
    /// <param name="cause">The error that caused the loss, or <see langword="null"/> if there is none.</param>
    public LeaseLostException(string message, Exception? cause)
        : base(message, cause)
    {
    }

    internal static LeaseLostException For(long leaseId, string what, Exception? cause) => new(
        $"Lease {leaseId:x} {what}, so its keys may be gone. Stop the work that depends on the lease."
        + (cause is null ? "" : $" The cause: {(cause as RpcException)?.Status.Detail ?? cause.Message}"),
        cause);
}
