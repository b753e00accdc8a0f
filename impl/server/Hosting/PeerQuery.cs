using System.Collections.Concurrent;
using Grpc.Core;
using Vigil.Api.Peers;
using Vigil.Seams;
using Vigil.Server.Node.Peers;

namespace Vigil.Server.Hosting;

/// <summary>Asks other members what they know, before this one runs. Thread-safe.</summary>
internal sealed class PeerQuery(IPeerConnector peers, TimeProvider time)
{
    /// <summary>The time-out for other members' answers; a live member answers much faster.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    private readonly ConcurrentQueue<string> _refusals = new();

    /// <summary>The members that refused this one's calls with their reasons, to be appended to a message.</summary>
    public string Refusals => string.Concat(_refusals);

    /// <summary>Asks a member for the members of its cluster, and for the end of its log.</summary>
    /// <returns>Null if the member can't be reached or refuses.</returns>
    public async Task<MembersAnswer?> AskAsync(Api.Member other, CancellationToken cancellationToken)
    {
        using var timeout = LongTimers.CancelAfter(Timeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            // No id is given, since it is not certain: a member that was added later has a different id than an
            // initial member at the same address.
            var client = new Peer.PeerClient(peers.Connect(new Api.Member { PeerURLs = { other.PeerURLs } }));
            return await client.MembersAsync(new MembersCall { WithLog = true }, cancellationToken: either.Token);
        }
        catch (RpcException e)
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (e.StatusCode == StatusCode.Unauthenticated)
            {
                _refusals.Enqueue($"; {string.Join(", ", other.PeerURLs)} refuses: {e.Status.Detail}");
            }

            return null;
        }
    }
}
