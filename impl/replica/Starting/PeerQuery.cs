using System.Collections.Concurrent;
using System.Net.Sockets;
using Grpc.Core;
using Vigil.Api.Peers;
using Vigil.Seams;

namespace Vigil.Replica;

/// <summary>Asks other members what they know, before this one runs. Thread-safe.</summary>
/// <param name="peers">Connects to them.</param>
/// <param name="time">The clock.</param>
/// <param name="timeLimit">How long a member may take to answer.</param>
internal sealed class PeerQuery(IPeerConnector peers, TimeProvider time, TimeSpan timeLimit)
{
    private readonly ConcurrentQueue<string> _refusals = new();

    /// <summary>
    /// The members that are there but gave no list, with their reasons, to be appended to a message; empty for none.
    /// </summary>
    public string Refusals => string.Concat(_refusals);

    /// <summary>Asks a member for the members of its cluster, and for the end of its log.</summary>
    /// <returns>Null if the member can't be reached or refuses.</returns>
    public async Task<MembersAnswer?> AskAsync(Api.Member other, CancellationToken cancellationToken)
    {
        using var timeout = LongTimers.CancelAfter(timeLimit, time);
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
            if (!timeout.IsCancellationRequested && !IsUnreachable(e.Status.DebugException))
            {
                _refusals.Enqueue($"; {string.Join(", ", other.PeerURLs)} rejected the request: {e.Status.Detail}");
            }

            return null;
        }
    }

    /// <summary>Whether no connection was made. One that is reset, as after a failed handshake, was accepted.</summary>
    private static bool IsUnreachable(Exception? cause) => cause switch
    {
        null => false,
        TimeoutException or OperationCanceledException => true,
        SocketException { SocketErrorCode: var code } =>
            code is not (SocketError.ConnectionReset or SocketError.ConnectionAborted or SocketError.Shutdown),
        _ => IsUnreachable(cause.InnerException),
    };
}
