using Vigil.Api.Peers;
using Vigil.Raft;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Harness;

/// <summary>Replays messages between members: late, twice, partially, or to a different member.</summary>
/// <remarks>
/// To Raft this looks like a network that delays and duplicates messages, which it tolerates. Requests forwarded to
/// the leader are not protected by Raft: a repeated proposal is applied twice, and a repeated renewal extends a
/// lease. Only a proof can prevent that, so these are only replayed if members share a secret.
/// </remarks>
internal sealed class HostileReplay(Wiretap tap, HostileWire wire, SimProcess process)
{
    private const int MaxRequests = 4;
    private const int MaxTimes = 2;

    /// <summary>Replays some of the recorded messages, if there are any.</summary>
    /// <param name="victim">The recipient, unless the messages go to the original one.</param>
    /// <param name="hasSecret">Whether members share a secret.</param>
    /// <param name="stop">Cancels the calls.</param>
    public async Task SendAsync(string victim, bool hasSecret, CancellationToken stop)
    {
        var recorded = tap.Requests;
        if (recorded.Count == 0)
        {
            return;
        }

        var place = process.Next("hostile.recorded", recorded.Count);
        var first = recorded[place];
        var length = 1 + process.Next("hostile.length", HostileWire.IsStream(first.Method) ? MaxRequests : 1);
        byte[][] requests =
        [
            .. recorded.Skip(place).Where(request => ReferenceEquals(request.Call, first.Call)).Take(length)
                .Select(request => request.Payload),
        ];
        var member = process.Next("hostile.elsewhere", 2) == 0 ? first.To : victim;
        if (!hasSecret && requests.Any(request => IsForwarded(first.Method, request)))
        {
            return;
        }

        for (var left = 1 + process.Next("hostile.times", MaxTimes); left > 0; left--)
        {
            await wire.SendAsync(member, first.Method, requests, stop, isRecorded: true);
        }
    }

    private static bool IsForwarded(string method, byte[] request) => method switch
    {
        HostileWire.Peer + nameof(Peer.PeerClient.Send) => RaftBatch.Parser.ParseFrom(request).Messages
            .Any(message => message.Kind == (uint)MessageKind.Propose),
        HostileWire.Peer + nameof(Peer.PeerClient.RenewLease) => true,
        _ => false,
    };
}
