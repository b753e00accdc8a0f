using System.Net;
using System.Net.Sockets;
using Grpc.Core;
using Vigil.Api.Peers;
using Vigil.Server.Hosting;
using Xunit;

namespace Vigil.Tests.Impl.Server.Tls;

/// <summary>Tests calls to a member that accepts TCP connections, but never responds to the TLS handshake.</summary>
public sealed class PeerConnectTimeoutTests
{
    /// <summary>A client retries a forwarded call that is unavailable, but not a call that is canceled.</summary>
    [Fact]
    public async Task A_connect_timeout_is_reported_as_unavailable()
    {
        using var silentMember = new TcpListener(IPAddress.Loopback, port: 0);
        silentMember.Start();
        using var channels = new PeerChannels { TimeLimit = TimeSpan.FromSeconds(1) };
        var peer = new Peer.PeerClient(channels.Connect($"https://{silentMember.LocalEndpoint}"));

        using var call = peer.MembersAsync(new MembersCall());
        var failure = await Assert.ThrowsAsync<RpcException>(() => call.ResponseAsync);

        Assert.Equal(StatusCode.Unavailable, failure.StatusCode);
        var cause = Assert.IsType<SocketException>(failure.Status.DebugException?.GetBaseException());
        Assert.Equal(SocketError.TimedOut, cause.SocketErrorCode);
    }
}
