using Vigil.Api;
using Vigil.Cli;
using Vigil.Client.Hosting;
using Vigil.Server.Hosting;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Cli;

/// <summary>Every failure is reported in one line, with an exit code.</summary>
[Trait("Category", "Slow")]
public sealed class FailureTests : IDisposable
{
    private readonly CancellationTokenSource _timeout = new(Hang.Timeout);
    private readonly string _folder = Directory.CreateTempSubdirectory("vigil-failures").FullName;

    public void Dispose()
    {
        _timeout.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    public async Task Endpoint_health_fails_when_an_alarm_is_active()
    {
        await using var host = await StartAsync();
        using var client = VigilChannel.Connect(host.Urls[0]);
        var (code, _, errors) = await FlagTests.RunAsync("--endpoints", host.Urls[0], "endpoint", "health");
        Assert.True(code == 0, errors);
        var request = new AlarmRequest
        {
            Action = AlarmRequest.Types.AlarmAction.Activate,
            Alarm = AlarmType.Nospace,
            MemberID = 7,
        };
        await client.AlarmAsync(request, _timeout.Token);
        (code, _, errors) = await FlagTests.RunAsync("--endpoints", host.Urls[0], "endpoint", "health");
        Assert.Equal(
            (1, $"{host.Urls[0]} is unhealthy: failed to commit proposal: Active Alarm(s): NOSPACE \n"
                + "Error: unhealthy cluster\n"),
            (code, errors));
    }

    [Fact]
    public async Task Keep_alive_gives_up_a_lease_when_no_server_answers()
    {
        var (code, output, errors) = await FlagTests.RunAsync(
            "--endpoints", "http://127.0.0.1:1", "--command-timeout", "1s", "lease", "keep-alive", "123")
            .WaitAsync(_timeout.Token);
        Assert.Equal((0, "lease 0000000000000123 expired or revoked.\n"), (code, output));
        Assert.StartsWith("Warning: Lease 123 was not renewed for 1 s", errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Keep_alive_gives_up_a_lease_when_its_TTL_has_passed()
    {
        var host = await StartAsync();
        using var client = VigilChannel.Connect(host.Urls[0]);
        var lease = await client.GrantLeaseAsync(TimeSpan.FromSeconds(10), _timeout.Token);
        using var output = Stream.Synchronized(new MemoryStream());
        using var errors = new StringWriter { NewLine = "\n" };
        var keeping = VigilCommand.RunAsync(
            ["--endpoints", host.Urls[0], "lease", "keep-alive", $"{lease.ID:x}"],
            new Terminal(Stream.Null, output, errors));
        while (output.Length == 0)
        {
            await Task.Delay(20, _timeout.Token);
        }

        await host.DisposeAsync();
        Assert.Equal(0, await keeping.WaitAsync(_timeout.Token));
        Assert.StartsWith($"Warning: Lease {lease.ID:x} was not renewed for 10 s", errors.ToString(), default);
    }

    [Fact]
    public async Task Make_mirror_ends_when_its_source_denies_access()
    {
        await using var host = await StartAsync();
        using var client = VigilChannel.Connect(host.Urls[0]);
        await client.AddUserAsync("alice", "secret", _timeout.Token);
        await client.AddUserAsync("root", "right", _timeout.Token);
        await client.GrantRoleAsync("root", "root", _timeout.Token);
        await client.EnableAuthAsync(_timeout.Token);
        string[] flags = ["--rev", "1", "--prefix", "a/", "--dest-prefix", "b/"];
        var (code, _, errors) = await FlagTests.RunAsync(
            ["--endpoints", host.Urls[0], "--user", "alice:secret", "make-mirror", "127.0.0.1:1", .. flags]);
        Assert.Equal(1, code);
        Assert.Equal("Error: etcdserver: permission denied\n", errors);
    }

    [Fact]
    public async Task Restore_treats_an_empty_data_dir_flag_as_not_given()
    {
        var file = Path.Combine(_folder, "snapshot.db");
        await using (var host = await StartAsync())
        {
            await OkAsync("--endpoints", host.Urls[0], "snapshot", "save", file);
        }

        await OkAsync("snapshot", "restore", file, "--data-dir", "", "--name", Path.Combine(_folder, "m"));
        Assert.True(Directory.Exists(Path.Combine(_folder, "m.etcd")));

        static async Task OkAsync(params string[] words)
        {
            var (code, _, errors) = await FlagTests.RunAsync(words);
            Assert.True(code == 0, errors);
        }
    }

    [Theory]
    [InlineData(1, false, "version")]
    [InlineData(1, true, "version", "--debug")]
    [InlineData(8, true, "serve", "--in-memory", "--listen-client-urls", "http://127.0.0.1:0")]
    public async Task An_unexpected_exception_is_reported_as_a_bug(int code, bool isTraced, params string[] words)
    {
        var errors = await TryAsync(new InvalidOperationException("one\ntwo"), code, words);
        Assert.StartsWith("Error: InvalidOperationException: one two (this is a bug in vigil", errors);
        Assert.Equal(isTraced, errors.Contains("   at ", StringComparison.Ordinal));
        Assert.Equal(isTraced, errors.TrimEnd().Contains('\n', StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_full_disk_is_not_reported_as_a_bug() => Assert.Equal(
        "Error: No space left on device\n",
        await TryAsync(new IOException("No space left on device"), code: 1, "version"));

    private static async Task<string> TryAsync(Exception failure, int code, params string[] words)
    {
        using var output = new FailingOutput(failure);
        using var errors = new StringWriter { NewLine = "\n" };
        Assert.Equal(code, await VigilCommand.RunAsync(words, new Terminal(Stream.Null, output, errors)));
        return errors.ToString();
    }

    private Task<VigilHost> StartAsync() => VigilHost.StartForTestAsync(_timeout.Token);

    private sealed class FailingOutput(Exception failure) : MemoryStream
    {
        public override void Write(ReadOnlySpan<byte> buffer) => throw failure;

        public override void Write(byte[] buffer, int offset, int count) => throw failure;
    }
}
