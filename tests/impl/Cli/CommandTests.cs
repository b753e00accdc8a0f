using Vigil.Api;
using Vigil.Cli;
using Vigil.Cli.Check;
using Vigil.Server.Hosting;
using Xunit;

namespace Vigil.Tests.Impl.Cli;

/// <summary>Flags and formats that etcdctl 3.4 lacks, so that no transcript of it covers them.</summary>
public sealed class CommandTests
{
    [Fact]
    public async Task Get_can_filter_keys_by_revision()
    {
        await using var host = await StartAsync();
        await PutAsync(host, "a", "b", "a", "c");
        Assert.Equal("b\nc\n", await KeysAsync("--min-create-rev", "3"));
        Assert.Equal("a\nb\n", await KeysAsync("--max-create-rev", "3"));
        Assert.Equal("a\nc\n", await KeysAsync("--min-mod-rev", "4"));
        Assert.Equal("a\n", await KeysAsync("--min-mod-rev", "4", "--max-mod-rev", "4"));
        var (code, _, errors) = await RunAsync(host, "get", "a", "--min-mod-rev", "4", "--max-mod-rev", "3");
        Assert.Equal((4, "Error: --min-mod-rev (4) is above --max-mod-rev (3)\n"), (code, errors));

        async Task<string> KeysAsync(params string[] flags)
        {
            var (_, output, _) = await RunAsync(host, ["get", "", "--prefix", "--keys-only", .. flags]);
            return output.Replace("\n\n", "\n", StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("validate 3.5", 1, "", "Error: etcdserver: invalid downgrade target version\n")]
    [InlineData("enable x", 1, "", "Error: etcdserver: wrong downgrade target version format\n")]
    [InlineData("enable", 128, "", "Error: TARGET_VERSION not provided\n")]
    [InlineData("cancel", 0, "Downgrade cancel success, cluster version 3.6\n", "")]
    public async Task Downgrade_answers_that_no_older_version_is_available(
        string command, int code, string output, string errors)
    {
        await using var host = await StartAsync();
        Assert.Equal((code, output, errors), await RunAsync(host, ["downgrade", .. command.Split(' ')]));
    }

    [Fact]
    public async Task The_protobuf_output_format_writes_the_response_message()
    {
        await using var host = await StartAsync();
        await PutAsync(host, "a");
        using var output = new MemoryStream();
        var code = await VigilCommand.RunAsync(
            ["--endpoints", host.Urls[0], "get", "a", "-w", "protobuf"],
            new Terminal(Stream.Null, output, TextWriter.Null));
        Assert.Equal(0, code);
        var answer = RangeResponse.Parser.ParseFrom(output.ToArray());
        Assert.Equal(("a", 2), (answer.Kvs[0].Key.ToStringUtf8(), answer.Header.Revision));
    }

    [Fact]
    public async Task Debug_output_goes_to_stderr()
    {
        await using var host = await StartAsync();
        var (code, output, errors) = await RunAsync(host, "put", "a", "1", "--debug");
        Assert.Equal((0, "OK\n"), (code, output));
        Assert.Contains("DEBUG Grpc.Net.Client", errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_request_above_max_request_bytes_is_not_sent()
    {
        await using var host = await StartAsync();
        var (code, _, errors) = await RunAsync(host, "put", "a", new string('x', 2000), "--max-request-bytes", "1000");
        Assert.Equal(1, code);
        Assert.Contains("exceeds the maximum configured message size", errors, StringComparison.Ordinal);
        Assert.Equal("", (await RunAsync(host, "get", "a")).Output);
    }

    /// <summary>The output of tests isn't a terminal, so this calls the progress bar directly.</summary>
    [Fact]
    public async Task Progress_is_shown_on_a_terminal()
    {
        using var errors = new StringWriter { NewLine = "\n" };
        Assert.Equal(7, await ProgressBar.ShowAsync(errors, total: 10, advance =>
        {
            advance(5);
            return Task.FromResult(7);
        }));
    }

    [Theory]
    [InlineData("snapshot restore", "the WAL is always in", "snapshot", "restore", "a.db", "--wal-dir", "/w")]
    [InlineData("defrag", "only a running member can defragment /d", "defrag", "--data-dir", "/d")]
    [InlineData("discovery", "discovery by DNS (example.com) is not supported", "get", "a", "-d", "example.com")]
    [InlineData("a number", "invalid value \"x\" for --max-recv-bytes", "get", "a", "--max-recv-bytes", "x")]
    [InlineData("lock", "--ttl is 0", "lock", "a", "--ttl", "0")]
    [InlineData("endpoint", "tcp:// is not supported", "get", "a", "--endpoints", "http://h:1,tcp://127.0.0.1:2379")]
    [InlineData("mirror", "tcp:// is not supported", "make-mirror", "tcp://127.0.0.1:2379")]
    public async Task Unsupported_flags_are_refused_with_the_reason(string what, string reason, params string[] words)
    {
        var (code, _, errors) = await FlagTests.RunAsync(words);
        Assert.True(code == 128, $"{what}: {errors}");
        Assert.Contains(reason, errors, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("compact 5", "\"compact\" for \"vigil\"; the closest match is compaction")]
    [InlineData("delete a", "\"delete\" for \"vigil\"; the closest match is del")]
    [InlineData("lease keepalive 1", "\"keepalive\" for \"vigil lease\"; the closest match is keep-alive")]
    [InlineData("help lease lst", "\"lst\" for \"vigil lease\"; the closest match is list")]
    [InlineData("xyzzy", "\"xyzzy\" for \"vigil\"")]
    [InlineData("server", "\"server\" for \"vigil\"; the closest match is serve")]
    public async Task An_unknown_command_is_answered_with_the_nearest_one(string command, string complaint)
    {
        var (code, _, errors) = await FlagTests.RunAsync(command.Split(' '));
        Assert.Equal((1, $"Error: unknown command {complaint}"), (code, errors.Split('\n')[0]));
    }

    [Theory]
    [InlineData("get a --limt 3", "unknown flag: --limt; the closest match is --limit")]
    [InlineData("get a --xyzzy", "unknown flag: --xyzzy")]
    [InlineData("get a --endpoint=x", "unknown flag: --endpoint=x; the closest match is --endpoints")]
    [InlineData("--debug serve", "unknown flag: --debug")]
    public async Task An_unknown_flag_is_answered_with_a_similar_one(string command, string complaint)
    {
        var (code, _, errors) = await FlagTests.RunAsync(command.Split(' '));
        Assert.Equal((1, $"Error: {complaint}"), (code, errors.Split('\n')[0]));
    }

    /// <summary>Published guides restore Kubernetes' etcd with the flags of its other commands.</summary>
    [Theory]
    [InlineData("snapshot", "restore")]
    [InlineData("migrate")]
    public async Task The_global_flags_have_no_effect_on_commands_without_a_server(params string[] command)
    {
        string[] flags = ["--endpoints", "https://127.0.0.1:2379", "--cacert", "/x", "--cert", "/x", "--key", "/x"];
        var (code, _, errors) = await FlagTests.RunAsync([.. flags, .. command, "/nowhere/backup.db"]);
        Assert.Equal(1, code);
        Assert.Contains("/nowhere/backup.db", errors, StringComparison.Ordinal);
        Assert.DoesNotContain("flag", errors, StringComparison.Ordinal);
    }

    /// <summary>Scripts read this line of etcdctl to choose between versions of the API.</summary>
    [Fact]
    public async Task The_version_of_the_API_is_the_one_that_the_server_reports()
    {
        var (_, output, _) = await FlagTests.RunAsync("version");
        var served = string.Join('.', new VigilServerOptions().EtcdVersion.Split('.')[..2]);
        Assert.EndsWith($"\nAPI version: {served}\n", output, StringComparison.Ordinal);
    }

    private static Task<VigilHost> StartAsync() => VigilHost.StartForTestAsync();

    private static async Task PutAsync(VigilHost host, params string[] keys)
    {
        foreach (var key in keys)
        {
            Assert.Equal((0, "OK\n", ""), await RunAsync(host, "put", key, "value"));
        }
    }

    private static Task<(int Code, string Output, string Errors)> RunAsync(VigilHost host, params string[] words) =>
        FlagTests.RunAsync(["--endpoints", host.Urls[0], .. words]);
}
