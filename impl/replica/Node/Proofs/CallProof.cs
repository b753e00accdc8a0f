using System.Buffers;
using System.Security.Cryptography;
using System.Text;
using Google.Protobuf;
using Grpc.Core;
using Vigil.Api.Peers;

namespace Vigil.Replica;

/// <summary>
/// Computes and verifies the proofs of one call's messages, on either side. A proof covers the direction, the
/// position and the content of a message. Not thread-safe: a call has one writer and one reader.
/// </summary>
/// <remarks>
/// Each call has its own key, derived from both sides' numbers, so a recorded message is invalid in any other call
/// and at any other position. The end of a stream is not proven: an attacker between two members can cut the
/// connection in any case.
/// </remarks>
internal sealed class CallProof
{
    /// <summary>The number of parts that a proof covers.</summary>
    private const int Parts = 5;

    private readonly byte[] _key;
    private ulong _requests;

    /// <param name="secret">The cluster's secret.</param>
    /// <param name="method">The method's name.</param>
    /// <param name="call">Identifies the call.</param>
    public CallProof(PeerSecret secret, string method, ProvenCall call)
    {
        _key = secret.Prove(
            "call",
            Encoding.UTF8.GetBytes(method),
            call.Challenge.ToByteArray(),
            call.Caller.ToByteArray(),
            PeerSecret.PartOf(call.Sequence));
    }

    /// <summary>Creates the next request, with its proof.</summary>
    public Proven Request(ByteString body)
    {
        var request = new Proven { Body = body };
        request.Proof = UnsafeByteOperations.UnsafeWrap(Of(request, isAnswer: false, _requests++));
        return request;
    }

    /// <summary>Whether a message is the expected next request, unchanged.</summary>
    public bool IsNextRequest(Proven request) => Matches(request, isAnswer: false, _requests++);

    /// <summary>Creates the successful answer, with its proof.</summary>
    public Proven Answer(ByteString body) => Answer(new Proven { Body = body });

    /// <summary>Creates an answer with an error, with its proof.</summary>
    public Proven Answer(Status status) =>
        Answer(new Proven { Code = (uint)status.StatusCode, Detail = status.Detail });

    /// <summary>Whether a message is the answer to this call, unchanged.</summary>
    public bool IsAnswer(Proven answer) => Matches(answer, isAnswer: true, place: 0);

    private Proven Answer(Proven answer)
    {
        answer.Proof = UnsafeByteOperations.UnsafeWrap(Of(answer, isAnswer: true, place: 0));
        return answer;
    }

    private bool Matches(Proven message, bool isAnswer, ulong place) =>
        PeerSecret.AreEqual(Of(message, isAnswer, place), message.Proof.Span);

    private byte[] Of(Proven message, bool isAnswer, ulong place)
    {
        // Hashed in one piece: an incremental hash is three times slower for the most common messages.
        var size = ProofText.SizeOf(
            Parts, (3 * sizeof(ulong)) + Encoding.UTF8.GetByteCount(message.Detail) + message.Body.Length);
        var room = ArrayPool<byte>.Shared.Rent(size);
        var text = new ProofText(room);
        text.Add(isAnswer ? 1UL : 0UL);
        text.Add(place);
        text.Add(message.Code);
        text.Add(Encoding.UTF8.GetBytes(message.Detail));
        text.Add(message.Body.Span);
        var proof = HMACSHA256.HashData(_key, text.Bytes);
        ArrayPool<byte>.Shared.Return(room);
        return proof;
    }
}
