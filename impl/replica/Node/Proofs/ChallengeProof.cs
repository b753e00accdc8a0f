using Google.Protobuf;
using Vigil.Api.Peers;

namespace Vigil.Replica;

/// <summary>The proofs of the handshake before the first call.</summary>
internal static class ChallengeProof
{
    /// <summary>Creates a caller's request for a member's number.</summary>
    /// <param name="secret">The cluster's secret.</param>
    /// <param name="number">The caller's number, which must be new.</param>
    public static ChallengeCall Call(PeerSecret secret, byte[] number) => new()
    {
        Number = UnsafeByteOperations.UnsafeWrap(number),
        Proof = UnsafeByteOperations.UnsafeWrap(OfCall(secret, number)),
    };

    /// <summary>
    /// Whether the request's proof is valid. It may be a replay, but that yields no more than the member's number.
    /// </summary>
    public static bool IsProven(PeerSecret secret, ChallengeCall call) =>
        PeerSecret.AreEqual(OfCall(secret, call.Number.ToByteArray()), call.Proof.Span);

    /// <summary>Creates a member's answer, with its proof.</summary>
    /// <param name="secret">The cluster's secret.</param>
    /// <param name="call">The request.</param>
    /// <param name="number">The member's number.</param>
    /// <param name="identity">The member's identity.</param>
    public static ChallengeAnswer Answer(
        PeerSecret secret, ChallengeCall call, byte[] number, ServerIdentity identity)
    {
        var answer = new ChallengeAnswer
        {
            Number = UnsafeByteOperations.UnsafeWrap(number),
            Cluster = identity.ClusterId,
            Member = identity.MemberId,
        };
        answer.Proof = UnsafeByteOperations.UnsafeWrap(OfAnswer(secret, call.Number.ToByteArray(), answer));
        return answer;
    }

    /// <summary>Whether an answer belongs to the request and its sender knows the secret.</summary>
    public static bool IsProven(PeerSecret secret, ChallengeCall call, ChallengeAnswer answer) =>
        PeerSecret.AreEqual(OfAnswer(secret, call.Number.ToByteArray(), answer), answer.Proof.Span);

    private static byte[] OfCall(PeerSecret secret, byte[] number) => secret.Prove("challenge", number);

    private static byte[] OfAnswer(PeerSecret secret, byte[] caller, ChallengeAnswer answer) => secret.Prove(
        "challenge answer",
        caller,
        answer.Number.ToByteArray(),
        PeerSecret.PartOf(answer.Cluster),
        PeerSecret.PartOf(answer.Member));
}
