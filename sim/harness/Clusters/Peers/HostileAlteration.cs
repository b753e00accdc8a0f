using Google.Protobuf;
using Vigil.Api.Peers;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Harness;

/// <summary>Alters one part of a call recorded from a member. The proof must cover every part.</summary>
internal sealed class HostileAlteration(SimProcess process)
{
    /// <summary>Added to the sequence number of the call.</summary>
    private const ulong Later = 1_000;

    /// <summary>
    /// Chooses the most vulnerable call: one that its recipient has not read yet, or else the newest.
    /// </summary>
    /// <param name="tap">The recorded requests.</param>
    /// <param name="victim">The recipient.</param>
    /// <returns>The first request of the call; null when there is none.</returns>
    public static TappedRequest? Choose(Wiretap tap, string victim)
    {
        var first = tap.Requests
            .Where(request => request.To == victim
                && request.Method == HostileWire.ProvenPeer + nameof(Peer.PeerClient.Send)
                && Proven.Parser.ParseFrom(request.Payload).Call is not null)
            .ToList();
        return first.FindLast(static request => !request.IsRead) ?? first.LastOrDefault();
    }

    /// <summary>Returns the altered call.</summary>
    /// <param name="recorded">The first request of the recorded call.</param>
    /// <param name="body">A forged body.</param>
    public (string Method, byte[] Request) Of(TappedRequest recorded, RaftBatch body)
    {
        var method = recorded.Method;
        var request = Proven.Parser.ParseFrom(recorded.Payload);
        switch (process.Next("hostile.altered", 5))
        {
            case 0:
                request.Body = body.ToByteString();
                break;
            case 1:
                request.Call.Sequence += Later;
                break;
            case 2:
                request.Call.Caller = ByteString.CopyFrom(1, 2, 3);
                break;
            case 3:
                request.Detail = "altered";
                break;
            default:
                method = HostileWire.ProvenPeer + nameof(Peer.PeerClient.Install);
                break;
        }

        return (method, request.ToByteArray());
    }
}
