using System.Text;
using Google.Protobuf;
using Vigil.Cli;
using Vigil.Cli.Go;
using Vigil.Client;
using Vigil.Client.Concurrency;
using Vigil.Client.Hosting;
using Vigil.Server.Hosting;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Cli;

/// <summary>Keys and values that aren't valid UTF-8 are sent unchanged, as by etcdctl.</summary>
public sealed class AnyBytesTests : IDisposable
{
    /// <summary>The argument <c>$'u\xff'</c>, as .NET passes it.</summary>
    private const string U = "u\udcff";

    private readonly CancellationTokenSource _timeout = new(Hang.Timeout);

    public void Dispose() => _timeout.Dispose();

    [SeededProperty]
    public bool Arbitrary_bytes_survive_a_round_trip_through_text(byte[] bytes) =>
        ByteText.ToBytes(ByteText.Of(bytes)).Span.SequenceEqual(bytes);

    [Theory]
    [InlineData("ü€😀\ufffd", "c3bce282acf09f9880efbfbd")]
    [InlineData("""\xc3\xbc😀\xff""", "c3bcf09f9880ff")]
    [InlineData("""\xff\x41\101\377""", "ff4141ff")]
    [InlineData("""\u00fc\U0001F600""", "c3bcf09f9880")]
    [InlineData("""\a\b\f\n\r\t\v\\\"x""", "07080c0a0d090b5c2278")]
    public void Escape_sequences_are_the_same_as_in_Go(string inner, string bytes) =>
        Assert.Equal(bytes, Convert.ToHexStringLower(ByteText.ToBytes(GoQuote.Unquote(inner)).Span));

    /// <summary>A separate process, since this is about how the runtime decodes arguments.</summary>
    [Fact]
    [Trait("Category", "Tools")]
    public async Task Arguments_and_variables_keep_their_bytes()
    {
        await using var host = await StartAsync();
        var (code, output, errors) = await VigilShell.RunAsync(
            host.Urls[0],
            """
            set -e
            vigil put $'u\xff' $'A\x80'
            vigil put $'u\xfe' B
            vigil get $'u\xff'
            vigil get u --prefix --hex
            ETCDCTL_WATCH_RANGE_END=$'u\xfe' vigil watch
            """,
            _timeout.Token);
        Assert.Equal("OK\nOK\nu\u00ff\nA\u0080\n\\x75\\xfe\n\\x42\n\\x75\\xff\n\\x41\\x80\n", output);
        Assert.Equal(
            (128, "Error: ETCDCTL_WATCH_KEY is empty but got ETCDCTL_WATCH_RANGE_END=\"u\\xfe\"\n"), (code, errors));
    }

    [Fact]
    public async Task Every_command_accepts_keys_of_arbitrary_bytes()
    {
        await using var host = await StartAsync();
        using var client = VigilChannel.Connect(host.Urls[0]);
        await OkAsync("put", U, "1");
        await OkAsync("put", "u\udcfe", "2");
        await OkAsync("put", "u\udcfe\udcff", "3");
        Assert.Equal("u\u00fe\n2\nu\u00fe\u00ff\n3\n", await OkAsync("get", "u\udcfe", "--prefix"));
        Assert.Equal("u\u00fe\n2\nu\u00fe\u00ff\n3\n", await OkAsync("get", "u", U));
        Assert.Equal("u\u00ff\n1\n", await OkAsync("get", U, "--from-key"));
        Assert.Equal("1\n", await OkAsync("del", "u\udcfe\udcff"));

        await OkAsync("role", "add", "r");
        await OkAsync("role", "grant-permission", "r", "read", U);
        Assert.Equal("Role r\nKV Read:\n\tu\u00ff\nKV Write:\n", await OkAsync("role", "get", "r"));
        Assert.Equal(
            "Permission of key u\u00ff is revoked from role r\n",
            await OkAsync("role", "revoke-permission", "r", U));

        const string script = "val(\"u\\xff\") = \"1\"\n\nput \"u\\xfd\" \"\\xfc\"\nget \"u\\xfd\"\n\n\n";
        Assert.Equal(
            (0, "SUCCESS\n\nOK\n\nu\u00fd\n\u00fc\n", ""),
            await RunAsync(host, Encoding.Latin1.GetBytes(script), ["txn"]));
        Assert.Equal(1, (await client.GetAsync(KeySelector.Exactly([(byte)'u', 0xfd]), _timeout.Token)).Count);

        async Task<string> OkAsync(params string[] words)
        {
            var (code, output, errors) = await RunAsync(host, [], words);
            Assert.True(code == 0, $"{string.Join(' ', words)}: {errors}");
            return output;
        }
    }

    [Fact]
    public async Task Locks_and_elections_accept_names_of_arbitrary_bytes()
    {
        await using var host = await StartAsync();
        using var client = VigilChannel.Connect(host.Urls[0]);
        await using var session = await Session.OpenAsync(client, _timeout.Token);
        var name = ByteString.CopyFrom((byte)'u', 0xff);
        await using (var held = await new DistributedMutex(session, name).LockAsync(_timeout.Token))
        {
            Assert.True(held.Key.Span.StartsWith((byte[])[(byte)'u', 0xff, (byte)'/']));
        }

        var election = new LeaderElection(session, name);
        await using var leads = await election.CampaignAsync(name, _timeout.Token);
        Assert.Equal(name, (await election.LeaderAsync(_timeout.Token))?.Value);
    }

    /// <summary>
    /// The protocol has strings there, and the runtime would pass different bytes to child processes.
    /// </summary>
    [Theory]
    [InlineData("user", "user add $ --no-password")]
    [InlineData("--user", "get a --user $:x")]
    [InlineData("filename", "snapshot save $")]
    [InlineData("the role", "role grant-permission $ read a")]
    [InlineData("the command to run", "lock a -- echo $")]
    [InlineData("the command to run", "watch a -- echo $")]
    public async Task Invalid_UTF_8_is_refused_where_the_protocol_requires_text(string what, string command)
    {
        var (code, _, errors) = await FlagTests.RunAsync(
            command.Replace("$", U, StringComparison.Ordinal).Split(' '));
        Assert.Equal(128, code);
        Assert.StartsWith($"Error: {what}: not valid UTF-8", errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Error_messages_escape_invalid_UTF_8()
    {
        var (_, _, errors) = await FlagTests.RunAsync("get", "a", "-" + U);
        Assert.StartsWith("Error: unknown flag: -u\\xff\n", errors, StringComparison.Ordinal);
    }

    private Task<VigilHost> StartAsync() => VigilHost.StartForTestAsync(_timeout.Token);

    /// <returns>The output is decoded as Latin-1.</returns>
    private static async Task<(int Code, string Output, string Errors)> RunAsync(
        VigilHost host, byte[] input, string[] words)
    {
        using var output = new MemoryStream();
        using var errors = new StringWriter { NewLine = "\n" };
        var code = await VigilCommand.RunAsync(
            ["--endpoints", host.Urls[0], .. words], new Terminal(new MemoryStream(input), output, errors));
        return (code, Encoding.Latin1.GetString(output.ToArray()), errors.ToString());
    }
}
