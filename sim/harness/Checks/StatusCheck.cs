using Grpc.Core;
using Vigil.Api;
using Vigil.Replica;

namespace Vigil.Sim.Harness;

/// <summary>Detects gRPC statuses that tell a client nothing about how to proceed.</summary>
internal static class StatusCheck
{
    /// <summary>Reports a violation if a call ended with such a status.</summary>
    /// <param name="failure">The exception that ended the call.</param>
    /// <param name="outcome">How the client interprets it.</param>
    /// <param name="what">The request, for reports.</param>
    /// <param name="fail">Called for each violation.</param>
    public static void Check(RpcException failure, Outcome outcome, object what, Action<Law, string> fail)
    {
        if (outcome.IsUnknown && failure.StatusCode is not (
                StatusCode.Unavailable or StatusCode.DeadlineExceeded or StatusCode.Cancelled
                or StatusCode.ResourceExhausted)
            && !IsOfLearner(failure) && !IsLostResponse(failure))
        {
            fail(Law.InvariantHeld, $"{what} ended with {failure.Status}.");
        }

        // All members share one secret or none, so they have no other reason to refuse each other.
        if (failure.Status.Detail.StartsWith(LeaderOperations.RejectedByLeader, StringComparison.Ordinal))
        {
            fail(Law.InvariantHeld, $"{what} ended with {failure.Status}, between members of one cluster.");
        }
    }

    /// <summary>
    /// Whether a learner refused the call. A client gets that when no other server answered before it gave up.
    /// </summary>
    public static bool IsOfLearner(RpcException failure) =>
        failure.Status.Detail == EtcdErrors.NotSupportedForLearner.Message;

    /// <summary>Whether a write that may have been applied has run out of memory.</summary>
    private static bool IsLostResponse(RpcException failure) => failure.StatusCode == StatusCode.Unknown
        && failure.Status.Detail.StartsWith(WireBinding.OutOfMemory.Detail, StringComparison.Ordinal);
}
