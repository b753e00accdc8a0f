using System.Net.Sockets;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Scenarios.Cluster;

/// <summary>A member that may open few files, and more idle connections than that.</summary>
[Trait("Category", "Slow")]
public sealed class OpenFilesTests : IDisposable
{
    private const int MaxOpenFiles = 400;
    private const int Connections = 500;

    /// <summary>Together more than a segment of the log.</summary>
    private const int Puts = 80;
    private const int ValueBytes = 1_000_000;

    private readonly DataDirectory _directory = new();

    [Fact]
    public async Task Idle_connections_do_not_stop_a_member()
    {
        using var member = new TestMember("a", _directory.In("a"));
        var metricsUrl = TestMember.NewUrl();
        using var process = await VigilProcess.ServeAsync(
            MaxOpenFiles, [.. member.Flags, "--listen-metrics-urls", metricsUrl]);
        await member.Client.PutAsync("k", "v", Deadline.Token);
        var files = Files();
        var idle = new List<TcpClient>();
        try
        {
            while (idle.Count < Connections)
            {
                idle.Add(new TcpClient());
                try
                {
                    await ConnectAsync(idle[^1], member.ClientUrl);
                }
                catch (Exception e) when (e is IOException or SocketException)
                {
                    // Refused.
                }
            }

            for (var i = 0; i < Puts; i++)
            {
                await member.Client.PutAsync("k", new string('v', ValueBytes), Deadline.Token);
            }

            Assert.NotEmpty(Files().Except(files));

            // The other ports still get connections.
            using var peer = new TcpClient();
            await ConnectAsync(peer, member.PeerUrl);
            Assert.Equal(1, await peer.GetStream().ReadAsync(new byte[1], Deadline.Token));
            using var http = Direct.Http();
            Assert.Contains(
                "true", await http.GetStringAsync(new Uri(metricsUrl + "/health")), StringComparison.Ordinal);
        }
        finally
        {
            idle.ForEach(client => client.Dispose());
        }

        Assert.Equal(0, await process.TerminateAsync());
        Assert.Contains(
            $"of the {MaxOpenFiles} files that this process may open", process.Errors, StringComparison.Ordinal);

        string[] Files() => Directory.GetFiles(member.Directory, "*.wal");
    }

    public void Dispose() => _directory.Dispose();

    /// <summary>Opens a connection without calls.</summary>
    private static async Task ConnectAsync(TcpClient client, string url)
    {
        await client.ConnectAsync("127.0.0.1", new Uri(url).Port, Deadline.Token);
        await client.GetStream().WriteAsync(
            "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\u0004\0\0\0\0\0"u8.ToArray(), Deadline.Token);
    }
}
