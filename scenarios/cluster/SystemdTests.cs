using System.Net.Sockets;
using System.Text;
using Vigil.Sim.Audit;
using Xunit;

namespace Vigil.Scenarios.Cluster;

/// <summary>
/// A member notifies systemd when it starts and stops serving, and reads its flags from environment variables.
/// </summary>
[Trait("Category", "Slow")]
public sealed class SystemdTests : IDisposable
{
    private readonly DataDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task A_member_notifies_systemd_when_it_is_ready_and_when_it_stops()
    {
        var path = _directory.In("notify");
        using var systemd = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        systemd.Bind(new UnixDomainSocketEndPoint(path));
        var variables = new Dictionary<string, string>
        {
            ["NOTIFY_SOCKET"] = path,
            ["ETCD_DATA_DIR"] = _directory.In("a"),
            ["ETCD_LISTEN_CLIENT_URLS"] = "http://127.0.0.1:0",
            ["ETCD_LISTEN_PEER_URLS"] = $"http://127.0.0.1:{Ports.Next()}",
        };
        using var member = VigilProcess.Start(variables);
        Assert.Equal("READY=1", await ReadAsync(systemd));
        Assert.Equal(0, await member.TerminateAsync());
        Assert.Equal("STOPPING=1", await ReadAsync(systemd));
    }

    private static async Task<string> ReadAsync(Socket systemd)
    {
        var bytes = new byte[100];
        return Encoding.UTF8.GetString(bytes, 0, await systemd.ReceiveAsync(bytes, SocketFlags.None, Deadline.Token));
    }
}
