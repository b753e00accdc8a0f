using Vigil.Api.Peers;

namespace Vigil.Replica;

/// <summary>The result of verifying an incoming call.</summary>
internal enum CallStanding
{
    /// <summary>The caller knows the secret, and the call is new.</summary>
    Proven,

    /// <summary>The call uses a number that this member has replaced; the caller requests the new one.</summary>
    Stale,

    /// <summary>The caller does not know the secret.</summary>
    Forged,

    /// <summary>The call was accepted before.</summary>
    Replayed,
}

/// <summary>Verifies incoming calls and refuses replayed ones. Thread-safe.</summary>
/// <remarks>
/// Only proven calls take up memory. When there are too many callers to track, this member changes its number
/// instead, which invalidates all calls that use the old one.
/// </remarks>
internal sealed class AuthenticatedCalls(PeerSecret secret, ProofNumbers numbers)
{
    /// <summary>The maximum number of tracked callers. A caller is one connection from another member.</summary>
    public const int MaxCallers = 1024;

    /// <summary>Guards the fields below; no other lock is taken while it is held.</summary>
    private readonly object _gate = new();
    private readonly SortedDictionary<string, CallWindow> _callers = new(StringComparer.Ordinal);
    private byte[] _number = numbers.Next();

    /// <summary>This member's current number, which callers' proofs must include.</summary>
    public byte[] Number
    {
        get
        {
            lock (_gate)
            {
                return _number;
            }
        }
    }

    /// <summary>Whether a request for the number is proven.</summary>
    public bool IsProven(ChallengeCall call) => ChallengeProof.IsProven(secret, call);

    /// <summary>Verifies the first request of a call.</summary>
    /// <param name="first">The request.</param>
    /// <param name="method">The method's name.</param>
    /// <returns>The result, and the proof for the call's further messages; null unless the call is proven.</returns>
    public (CallStanding Standing, CallProof? Proof) Open(Proven first, string method)
    {
        var call = first.Call ?? new ProvenCall();
        var proof = new CallProof(secret, method, call);

        if (!call.Challenge.Span.SequenceEqual(Number))
        {
            return (CallStanding.Stale, null);
        }

        if (!proof.IsNextRequest(first))
        {
            return (CallStanding.Forged, null);
        }

        return Take(call, proof);
    }

    /// <summary>Whether a message is the next request of an opened call.</summary>
    public bool IsProven(CallProof proof, Proven request) => proof.IsNextRequest(request);

    private (CallStanding Standing, CallProof? Proof) Take(ProvenCall call, CallProof proof)
    {
        var caller = Convert.ToHexString(call.Caller.Span);
        lock (_gate)
        {
            // The number may have changed since the first comparison.
            if (!call.Challenge.Span.SequenceEqual(_number))
            {
                return (CallStanding.Stale, null);
            }

            if (!_callers.TryGetValue(caller, out var window))
            {
                if (_callers.Count == MaxCallers)
                {
                    _callers.Clear();
                    _number = numbers.Next();
                    return (CallStanding.Stale, null);
                }

                window = new CallWindow();
                _callers.Add(caller, window);
            }

            return window.Take(call.Sequence) ? (CallStanding.Proven, proof) : (CallStanding.Replayed, null);
        }
    }
}
