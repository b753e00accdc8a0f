using System.Runtime.Versioning;
using Vigil.Client;
using Vigil.Client.Hosting;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Scenarios.Cluster;

/// <summary>Members in separate processes that share a peer secret, and one with another secret or none.</summary>
[UnsupportedOSPlatform("windows")]
[Trait("Category", "Slow")]
public sealed class PeerSecretTests : IDisposable
{
    private readonly DataDirectory _directory = new();

    [Fact]
    [Trait("Category", "Long")]
    public async Task Members_with_the_same_peer_secret_form_a_cluster()
    {
        var secret = await WriteAsync("secret", "0123456789abcdef0123456789abcdef");
        using var cluster = await TestCluster.StartAsync("--peer-secret-file", secret);
        var leader = await cluster.LeaderAsync();
        await cluster.PutAsync("k", "1");

        // A restart begins a new session, and the other members' calls are still bound to the old one.
        await leader.Process.KillAsync();
        await cluster.PutAsync("k", "2");
        await leader.StartAsync("--peer-secret-file", secret);
        await cluster.PutAsync("k", "3");
        await cluster.AgreeAsync([.. cluster.Members]);

        // An added member finds the others, and receives their data.
        await cluster.CatchUpAsync(await cluster.AddLearnerAsync("d", "--peer-secret-file", secret));
    }

    /// <summary>
    /// The two members with the same secret continue; both refuse the third, and all report the reason.
    /// </summary>
    [Theory]
    [InlineData("another", "does not hold this member's peer secret", "the caller's peer secret differs")]
    [InlineData("none", "this member requires a peer secret, but the caller has none", "the caller has no peer secret")]
    [Trait("Category", "Long")]
    public async Task A_member_without_the_peer_secret_is_refused(
        string thirds, string error, string warning)
    {
        var secret = await WriteAsync("secret", "0123456789abcdef");
        string[] others = thirds == "none"
            ? [] : ["--peer-secret-file", await WriteAsync("other", "0123456789abcdeX")];
        using var a = new TestMember("a", _directory.In("a"));
        using var b = new TestMember("b", _directory.In("b"));
        using var c = new TestMember("c", _directory.In("c"));
        string[] initial =
            ["--initial-cluster", string.Join(',', a.Entry, b.Entry, c.Entry), "--log-level", "warn"];
        await Task.WhenAll(
            a.StartAsync([.. initial, "--peer-secret-file", secret]),
            b.StartAsync([.. initial, "--peer-secret-file", secret]),
            c.StartAsync([.. initial, .. others]));
        using var client = VigilChannel.Connect(
            [a.ClientUrl, b.ClientUrl], new VigilClientOptions(), new VigilChannelOptions());
        await Deadline.UntilAsync("two members serve", async () =>
        {
            await client.PutAsync("k", "v", Deadline.Token);
            return true;
        });
        await a.Client.GetAsync("k", Deadline.Token);
        await b.Client.GetAsync("k", Deadline.Token);
        await Deadline.UntilAsync("the third says that it is refused", () => Task.FromResult(
            c.Process.Errors.Contains(error, StringComparison.Ordinal)));
        await Deadline.UntilAsync("another says whom it refuses", () => Task.FromResult(
            (a.Process.Errors + b.Process.Errors).Contains(warning, StringComparison.Ordinal)));
        using var http = Direct.Http();
        using var health = await http.GetAsync(new Uri($"{c.ClientUrl}/health"), Deadline.Token);
        Assert.Contains("NO LEADER", await health.Content.ReadAsStringAsync(Deadline.Token), StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task A_world_readable_peer_secret_causes_a_warning()
    {
        var secret = await WriteAsync("secret", "0123456789abcdef");
        using var member = new TestMember("a", _directory.In("a"));
        await member.StartAsync("--peer-secret-file", secret);
        Assert.DoesNotContain("Warning", member.Process.Output, StringComparison.Ordinal);
        await member.Process.TerminateAsync();
        File.SetUnixFileMode(secret, UnixFileMode.UserRead | UnixFileMode.OtherRead);
        await member.StartAsync("--peer-secret-file", secret, "--log-level", "warn");
        await Deadline.UntilAsync("it warns", () => Task.FromResult(member.Process.Errors.Contains(
            "can be read or written by every user of this machine: chmod 600 it", StringComparison.Ordinal)));
        Assert.DoesNotContain(
            "0123456789abcdef", member.Process.Output + member.Process.Errors, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null, "--peer-secret-file can't be read")]
    [InlineData("", "is empty: use at least 16 random bytes")]
    [InlineData(" \n", "is empty: use at least 16 random bytes")]
    [InlineData("fifteen bytes..\n", "holds 15 bytes, which could be guessed: use at least 16 random bytes")]
    public async Task An_invalid_peer_secret_is_refused_before_any_file_is_created(string? content, string message)
    {
        var file = content is null ? _directory.In("nowhere") : await WriteAsync("secret", content);
        var data = _directory.In("data");
        var (exitCode, _, errors) = await Cli.TryAsync("serve", "--data-dir", data, "--peer-secret-file", file);
        Assert.Equal(1, exitCode);
        Assert.Contains(message, errors, StringComparison.Ordinal);
        Assert.Equal("", DataDirectory.Describe(data));
    }

    public void Dispose() => _directory.Dispose();

    private async Task<string> WriteAsync(string name, string content)
    {
        var path = _directory.In(name);
        await File.WriteAllTextAsync(path, content);
        File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        return path;
    }
}
