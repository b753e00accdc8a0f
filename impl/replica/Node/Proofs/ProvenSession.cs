using Google.Protobuf;
using Vigil.Api.Peers;

namespace Vigil.Replica;

/// <summary>
/// A caller's session with another member until that one restarts: both sides' numbers and a counter of calls.
/// Thread-safe.
/// </summary>
/// <param name="challenge">The called member's number.</param>
/// <param name="caller">The caller's number.</param>
internal sealed class ProvenSession(ByteString challenge, byte[] caller)
{
    private ulong _calls;

    /// <summary>Identifies a new call.</summary>
    public ProvenCall NextCall() => new()
    {
        Challenge = challenge,
        Caller = UnsafeByteOperations.UnsafeWrap(caller),
        Sequence = Interlocked.Increment(ref _calls),
    };
}
