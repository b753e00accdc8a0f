using Google.Protobuf;
using Vigil.Api.Peers;
using Vigil.Seams;

namespace Vigil.Sim.Harness;

/// <summary>The calls that members send to their leader, sent by a member of another cluster.</summary>
internal static class HostileCalls
{
    /// <summary>The number of calls.</summary>
    public const int Count = 3;

    /// <summary>Creates a call.</summary>
    /// <param name="which">The index, from 0 to <see cref="Count"/>, exclusive.</param>
    /// <param name="known">The public information about the recipient.</param>
    /// <returns>The name of the call and its request.</returns>
    public static (string Call, byte[] Request) Of(int which, ObservedTraffic known)
    {
        var elsewhere = known.Cluster + 1;
        return which switch
        {
            0 => (nameof(Peer.PeerClient.RenewLease), new LeaseCall { Cluster = elsewhere, Id = 1 }.ToByteArray()),
            1 => (nameof(Peer.PeerClient.FindLease), new LeaseCall { Cluster = elsewhere, Id = 1 }.ToByteArray()),
            2 => (nameof(Peer.PeerClient.Promote), new PromoteCall { Cluster = elsewhere, Id = 1 }.ToByteArray()),
            _ => throw Invariant.Unreachable("Unknown case."),
        };
    }
}
