using System.Net;
using System.Net.Sockets;
using Vigil.Raft;
using Vigil.Replica;
using Vigil.Seams.Hosting;
using Vigil.Server.Hosting;
using Vigil.Sim.Audit;
using Vigil.Storage;
using Xunit;

namespace Vigil.Tests.Impl.Server;

/// <summary>
/// A durable member refuses to start with a configuration or data that can't work, and says why and what to do.
/// </summary>
[Trait("Category", "Slow")]
public sealed class StartTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("vigil-start-");

    public void Dispose() => _folder.Delete(recursive: true);

    /// <summary>The file's checksum is right, but its contents aren't a member's state.</summary>
    [Theory]
    [InlineData(2)]
    [InlineData(200)]
    public async Task An_unreadable_snapshot_prevents_the_start_and_names_the_remedy(int bytes)
    {
        var data = Enumerable.Repeat((byte)0x0A, bytes).ToArray();
        var snapshot = new Snapshot(1, 1, new ConfState([0xA1], []), data);
        var disk = new FileDisk(Options().DataDir ?? "");
        (await LogOpener.CreateAsync(
            disk, new StorageIdentity(0xC1, 0xA1), new HardState(1, 0, 1), snapshot, new StorageOptions())).Dispose();
        var refusal = await Assert.ThrowsAsync<StartException>(
            () => VigilHost.StartAsync(Options(), CancellationToken.None));
        Assert.Contains(Options().DataDir ?? "", refusal.Message, StringComparison.Ordinal);
        Assert.Contains("Restore", refusal.Message, StringComparison.OrdinalIgnoreCase);
    }

    /// <summary>Nobody listens at the local port of an outgoing connection, and yet it is in use.</summary>
    [Fact]
    [Trait("Category", "Linux")]
    public async Task The_port_of_an_outgoing_connection_is_reported_as_in_use()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var client = new TcpClient(AddressFamily.InterNetwork);
        await client.ConnectAsync((IPEndPoint)listener.LocalEndpoint);
        var taken = $"{client.Client.LocalEndPoint}";
        var refusal = await Assert.ThrowsAsync<ListenException>(() => VigilHost.StartAsync(
            new VigilServerOptions { InMemory = true, ListenClientUrls = [$"http://{taken}"] }, default));
        Assert.Equal(
            $"can't listen on http://{taken}: the port is in use, by another server or by an outgoing connection; stop"
            + $" that process (ss -tanp 'sport = :{taken.Split(':')[1]}' shows it), or specify another"
            + " --listen-client-urls",
            refusal.Message);
    }

    /// <summary>The numbers are Linux' errno values: ENOSPC, EDQUOT and EIO.</summary>
    [Theory]
    [InlineData(28, "the disk of --data-dir /d is full. Nothing that was acknowledged is lost: free some disk space,")]
    [InlineData(122, "the disk of --data-dir /d is full. Nothing that was acknowledged is lost: free some disk space,")]
    [InlineData(5, "the disk of --data-dir /d failed: 1.wal. Nothing that was acknowledged is lost: check the disk,")]
    [Trait("Category", "Linux")]
    public void A_disk_error_is_explained_in_one_line(int number, string line)
    {
        var failure = new IOException("appending failed", new IOException("1.wal", number));
        Assert.Equal($"{line} and start again", DiskErrors.Explain("/d", failure));
        Assert.False(DiskErrors.IsDenied(failure));
        Assert.True(DiskErrors.IsDenied(new IOException("", new UnauthorizedAccessException())));
    }

    /// <summary>The root directory of a fresh ext4 file system contains lost+found.</summary>
    [Fact]
    public async Task A_data_directory_with_only_lost_and_found_counts_as_empty()
    {
        Directory.CreateDirectory(Path.Combine(Options().DataDir ?? "", "lost+found"));
        var cluster = new ClusterOptions { ListenPeerUrls = [$"http://127.0.0.1:{Ports.Next()}"] };
        await using var host = await VigilHost.StartAsync(
            Options() with { Cluster = cluster }, CancellationToken.None);
        Assert.True(host.Member?.IsNew);
    }

    [Theory]
    [InlineData("http://127.0.0.1:80", 80)]
    [InlineData("http://127.0.0.1:80/", 80)]
    [InlineData("https://[::1]:443", 443)]
    [InlineData("https://localhost:443", 443)]
    [InlineData("http://127.0.0.1:0", 0)]
    public void Explicit_default_ports_are_accepted_in_URLs(string url, int port)
    {
        Assert.Equal(port, ListenUrl.Parse("--listen-client-urls", url).Port);
        if (port != 0 && !url.EndsWith('/'))
        {
            Assert.Equal([url], InitialCluster.Parse($"a={url}", "").Members[0].PeerURLs);
        }
    }

    [Theory]
    [InlineData("http://127.0.0.1", "it is not a URL with a port")]
    [InlineData("https://[::443]", "it is not a URL with a port")]
    [InlineData("http://localhost:0", "write it as http://127.0.0.1:0")]
    [InlineData("unix:///a/path/of/more/than/a/hundred/and/eight/letters/which/is/all/that/the/address/of/a/socket"
        + "/has/room/for/on/linux/and/on/others", "is too long for a socket")]
    public async Task An_invalid_listen_URL_is_refused_with_the_reason(string url, string why)
    {
        var options = Options() with { ListenClientUrls = [url] };
        var refusal = await Assert.ThrowsAsync<ListenException>(
            () => VigilHost.StartAsync(options, CancellationToken.None));
        Assert.StartsWith($"can't listen on {url}: ", refusal.Message, StringComparison.Ordinal);
        Assert.Contains(why, refusal.Message, StringComparison.Ordinal);
    }

    private VigilServerOptions Options() => new()
    {
        DataDir = Path.Combine(_folder.FullName, "data"),
        ListenClientUrls = ["http://127.0.0.1:0"],
        Cluster = new ClusterOptions { ListenPeerUrls = ["http://127.0.0.1:0"] },
    };
}
