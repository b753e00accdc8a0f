using System.Net;
using System.Net.Sockets;
using Vigil.Sim.Audit;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Sim.Audit;

/// <summary>Invalid input is refused with the cause and a remedy, and nothing is overwritten.</summary>
public sealed class AuditInputTests : IDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("audit-");

    public void Dispose() => _directory.Delete(recursive: true);

    [Theory]
    [InlineData("Specify one of", "audit")]
    [InlineData("does not exist", "audit", "--etcd", "/nowhere/etcd")]
    [InlineData("Specify one of", "audit", "--etcd", "dotnet", "--endpoints", "http://127.0.0.1:1")]
    [InlineData("is not a valid address", "audit", "--endpoints", "https://127.0.0.1:2379")]
    [InlineData("lacks {data}", "audit", "--server", "server --listen {client}")]
    [InlineData("--members must be", "audit", "--server", "x {data} {client}", "--members", "12")]
    [InlineData("there is no property", "audit", "--server", "x {data} {client}", "--except", "Fair")]
    [InlineData("--runs must be", "audit", "replay", "x", "--server", "x {data} {client}", "--runs", "0")]
    [InlineData("can't be read", "audit", "replay", "nowhere.json", "--server", "x {data} {client}")]
    [Trait("Category", "Slow")]
    public void Invalid_arguments_exit_with_code_2(string complaint, params string[] arguments)
    {
        var (code, _, errors) = SimProcessRun.Run(arguments);
        Assert.Equal(2, code);
        Assert.Contains(complaint, errors, StringComparison.Ordinal);
    }

    [Fact]
    public void A_directory_that_is_not_empty_is_refused()
    {
        var file = Path.Combine(_directory.FullName, "mine");
        File.WriteAllText(file, "mine");
        var refused = Assert.Throws<AuditException>(() => new AuditFiles(_directory.FullName));
        Assert.Contains("not empty", refused.Message, StringComparison.Ordinal);
        Assert.Equal("mine", File.ReadAllText(file));
    }

    [Fact]
    public async Task A_program_that_can_not_be_started_is_named()
    {
        var program = ServerProgram.Other("/nowhere/server --data {data} --listen {client}");
        var refused = await Assert.ThrowsAsync<AuditException>(
            () => Fleet.StartAsync(new FleetOptions(program, 1, _directory.FullName)));
        Assert.Contains("/nowhere/server can't be started", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_program_that_exits_at_startup_is_reported()
    {
        // A program that every machine has: it complains about its arguments and exits.
        var program = ServerProgram.Other("dotnet exec --data={data} --listen={client}");
        var refused = await Assert.ThrowsAsync<AuditException>(
            () => Fleet.StartAsync(new FleetOptions(program, 1, _directory.FullName)));
        Assert.Contains("exited at startup", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Category", "Tools")]
    public async Task A_member_whose_port_is_taken_is_started_on_another()
    {
        // The first member gets the same port for clients and for peers.
        var (first, assigned) = (Ports.Next(), 0);
        var options = new FleetOptions(ServerProgram.Etcd(Tool.PathOf(Tool.Etcd)), 1, _directory.FullName)
        {
            NextPort = () => ++assigned <= 2 ? first : Ports.Next(),
        };
        await using var fleet = await Fleet.StartAsync(options);
        Assert.NotNull(Assert.Single(await fleet.StatusAsync()));
        Assert.Equal(4, assigned);
    }

    [Fact]
    public async Task An_unreachable_endpoint_is_named()
    {
        using var taken = new TcpListener(IPAddress.Loopback, 0);
        taken.Start();
        var url = Addresses.Local(((IPEndPoint)taken.LocalEndpoint).Port);
        taken.Stop();
        var servers = new RunningServers([url]);
        await using (servers)
        {
            var refused = await Assert.ThrowsAsync<AuditException>(() => servers.PrepareAsync(mayWipe: false));
            Assert.Contains($"{url} does not serve etcd's protocol", refused.Message, StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("3.4.23", "--experimental-watch-progress-notify-interval")]
    [InlineData("3.7.1", "--watch-progress-notify-interval")]
    public void A_member_gets_its_own_arguments_and_the_flags_of_its_version(string version, string flag)
    {
        var place = new MemberPlace("b", "/d/b", "http://c", "http://p", "http://q", "b=http://q", "new");
        var settings = new SortedDictionary<Setting, int> { [Setting.ProgressMs] = 500 };
        var program = ServerProgram.Etcd("/usr/bin/etcd", $"etcd Version: {version}");
        var command = program.WithSettings(settings).CommandFor(place);
        Assert.Equal("/usr/bin/etcd", command.FileName);
        Assert.Equal(
            ["--name", "b", "--data-dir", "/d/b"], command.ArgumentList.Take(4));
        Assert.Contains("b=http://q", command.ArgumentList);
        Assert.Equal([flag, "500ms"], command.ArgumentList.TakeLast(2));
    }

    [Theory]
    [InlineData("  0: 0100007F:1F90 0100007F:C350 01 00000000:00000000 00:00000000 00000000  0  0 4242 1 0", "4242")]
    [InlineData("  0: 0100007F:1F91 0100007F:C350 01 00000000:00000000 00:00000000 00000000  0  0 4242 1 0", null)]
    [InlineData("  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout", null)]
    public void The_owner_of_a_connection_is_found_in_the_kernels_table(string line, string? inode) =>
        Assert.Equal(inode, SocketOwners.InodeOf(line, 8080, 50000));
}
