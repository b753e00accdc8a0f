using System.Net.Sockets;
using Grpc.Core;
using Vigil.Api;

namespace Vigil.Client;

/// <summary>
/// Distinguishes failures that another server, or a retry, may avoid from those that every server would return.
/// Thread-safe.
/// </summary>
/// <remarks>
/// etcd gives the status <see cref="StatusCode.Unknown"/> to each error that it has no code for, and most of those are
/// temporary. Such a status therefore counts as transient, with an unknown outcome, unless its text says more.
/// </remarks>
internal static class Refusals
{
    /// <summary>Raft has not appended a write, for example during a leader transfer.</summary>
    private const string DroppedProposal = "raft proposal dropped";

    /// <summary>ASP.NET Core's text for a bug in a service, which a retry would meet again.</summary>
    private const string HandlerFailed = "Exception was thrown by handler";

    /// <summary>
    /// Whether a server rejected a request because it is a learner. Nothing was applied then, whatever the request.
    /// </summary>
    /// <remarks>Checks only the text: before etcd 3.6, the status code was a different one.</remarks>
    public static bool IsFromLearner(Exception failure) => HasText(failure, EtcdErrors.NotSupportedForLearner.Message);

    /// <summary>
    /// Whether a server is overloaded. This says nothing about an earlier attempt, which it may still apply.
    /// </summary>
    /// <remarks>Checks only the text, because etcd's server sends another code than its client reports.</remarks>
    public static bool IsOverload(Exception failure) => HasText(failure, EtcdErrors.RequestTooManyRequests.Message);

    /// <summary>Whether the next server may succeed, or this one later. The request may have been applied.</summary>
    /// <param name="failure">The failure of a call or a stream.</param>
    /// <param name="servers">The number of servers: if the only one is a learner, the caller must learn it.</param>
    public static bool IsTransient(Exception failure, int servers) =>
        IsFromLearner(failure) ? servers > 1 : BrokenConnection.Ended(failure) || IsTemporaryStatus(failure);

    /// <summary>Whether no retry succeeds until someone changes the request, the user or the permissions.</summary>
    public static bool IsDenial(RpcException failure) => failure.StatusCode
        is StatusCode.PermissionDenied or StatusCode.Unauthenticated or StatusCode.InvalidArgument;

    /// <summary>Whether an attempt has certainly not been applied, so that even a write may be sent again.</summary>
    public static bool HadNoEffect(Exception failure) =>
        IsFromLearner(failure) || IsOverload(failure) || HasText(failure, DroppedProposal) || WasNeverSent(failure);

    /// <summary>Converts a failure to the exception that the caller gets if retries did not help.</summary>
    public static RpcException ToCallerException(Exception failure) => failure switch
    {
        RpcException call when IsOverload(call) => new(
            new Status(EtcdErrors.RequestTooManyRequests.Code, call.Status.Detail), call.Trailers),
        RpcException { Status.Detail: DroppedProposal or "not a primary lessor" or "raft: stopped" } =>
            BrokenConnection.ToUnavailable(failure),
        RpcException call when !BrokenConnection.Ended(call) => call,
        _ => BrokenConnection.ToUnavailable(failure),
    };

    private static bool HasText(Exception failure, string text) =>
        failure is RpcException call && call.Status.Detail == text;

    private static bool IsTemporaryStatus(Exception failure) => failure is RpcException call && call.StatusCode switch
    {
        StatusCode.Internal or StatusCode.Aborted or StatusCode.Cancelled or StatusCode.DeadlineExceeded => true,
        StatusCode.Unknown => !IsOverload(call)
            && !EtcdErrors.NoPasswordUser.Is(call)
            && !EtcdErrors.VerifyOnly.Is(call)
            && !call.Status.Detail.StartsWith(HandlerFailed, StringComparison.Ordinal),
        _ => false,
    };

    /// <summary>Whether there was no connection to send the request on.</summary>
    private static bool WasNeverSent(Exception failure) =>
        (failure is RpcException call ? call.Status.DebugException : failure) is SocketException
        or HttpRequestException
        {
            HttpRequestError: HttpRequestError.ConnectionError
                or HttpRequestError.NameResolutionError
                or HttpRequestError.SecureConnectionError,
        };
}
