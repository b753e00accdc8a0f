using Google.Protobuf;
using Vigil.Api;
using Vigil.Cli;
using Vigil.Cli.Mirror;
using Vigil.Client;
using Vigil.Client.Hosting;
using Vigil.Server.Hosting;
using Xunit;

namespace Vigil.Tests.Impl.Migration;

/// <summary>
/// A mirror has the same changes as its source in the same order, whether source or destination is etcd.
/// </summary>
[Trait("Category", "Slow")]
public sealed class MirrorTests
{
    private static readonly Terminal Silent = new(Stream.Null, Stream.Null, TextWriter.Null);

    [Theory]
    [Trait("Category", "Tools")]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Existing_keys_and_later_changes_are_mirrored(bool isToEtcd)
    {
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        await using var etcd = await EtcdMember.StartAsync();
        await using var vigil = await StartAsync(timeout.Token);
        using var client = VigilChannel.Connect(vigil.Urls[0]);
        var (source, destination) = isToEtcd ? (client, etcd.Client) : (etcd.Client, client);
        foreach (var part in Enumerable.Range(0, 2500).Chunk(100))
        {
            var puts = part.Select(i => Put($"a/{i:0000}", $"{i}"));
            await source.TxnAsync(new TxnRequest { Success = { puts } }, timeout.Token);
        }

        await source.PutAsync("b", "not this one", timeout.Token);
        var target = new MirrorTarget(destination, new RetryUntilReachable(Silent, "destination"), maxOps: 40);
        var mirror = new MirrorSource(source, new RetryUntilReachable(Silent, "source"), "a/", "copy/");
        await mirror.CopyAsync(target, timeout.Token);
        Assert.Equal(2500, target.Written);
        Assert.Equal(
            await KeysAsync(source, "a/", timeout.Token), await KeysAsync(destination, "copy/", timeout.Token));

        using var isOver = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token);
        var copied = (await destination.GetAsync("copy/", timeout.Token)).Header.Revision;
        var seen = WatchAsync(destination, copied + 1, timeout.Token);
        var following = mirror.FollowAsync(mirror.Revision + 1, target, isOver.Token);
        await source.PutAsync("a/0001", "changed", timeout.Token);
        await source.DeleteAsync(KeySelector.Prefix("a/1"), timeout.Token);
        await source.TxnAsync(new TxnRequest { Success = { Put("a/x", "1"), Put("a/y", "2") } }, timeout.Token);
        var end = await source.PutAsync("a/~end", "", timeout.Token);
        var changes = await seen;
        Assert.Equal(1 + 1000 + 2 + 1, changes.Count);
        Assert.Equal("copy/0001", changes[0].Kv.Key.ToStringUtf8());

        // The changes of one revision stay together.
        Assert.Equal(changes[^3].Kv.ModRevision, changes[^2].Kv.ModRevision);
        Assert.Equal(
            await KeysAsync(source, "a/", timeout.Token), await KeysAsync(destination, "copy/", timeout.Token));
        await isOver.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => following);
        Assert.InRange(mirror.Revision, end.Header.Revision - 1, end.Header.Revision);
    }

    [Fact]
    public async Task A_mirror_survives_outages_and_reports_compacted_changes()
    {
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        await using var from = await StartAsync(timeout.Token);
        using var source = VigilChannel.Connect(from.Urls[0]);
        await source.PutAsync("a", "1", timeout.Token);
        await source.PutAsync("a", "2", timeout.Token);
        using var errors = new StringWriter { NewLine = "\n" };
        var to = await StartAsync(timeout.Token);
        var url = to.Urls[0];
        using var destination = VigilChannel.Connect(
            [url], new VigilClientOptions { RequestTimeout = TimeSpan.FromSeconds(1) }, new VigilChannelOptions());
        await to.DisposeAsync();
        var target = new MirrorTarget(
            destination, new RetryUntilReachable(Silent with { Error = errors }, "destination"), maxOps: 1);
        var mirror = new MirrorSource(source, new RetryUntilReachable(Silent, "source"), "", "");
        var copying = mirror.CopyAsync(target, timeout.Token);
        while (!errors.ToString().Contains("The destination does not respond", StringComparison.Ordinal))
        {
            await Task.Delay(20, timeout.Token);
        }

        await using var again = await StartAsync(timeout.Token, url);
        await copying;
        Assert.Equal("2", (await destination.GetAsync("a", timeout.Token)).Kvs[0].Value.ToStringUtf8());
        Assert.Contains("The destination is responding again", errors.ToString(), StringComparison.Ordinal);

        await source.CompactAsync(3, timeout.Token);
        var (code, _, message) = await EtcdMember.TryAsync(
            "--endpoints", from.Urls[0], "make-mirror", "--rev", "2", url);
        Assert.Equal(1, code);
        Assert.Contains("the source no longer has the changes before revision 3", message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData]
    [InlineData("--prefix", "a/", "--dest-prefix", "a/copy/")]
    public async Task A_mirror_that_would_copy_its_own_output_is_refused(params string[] flags)
    {
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        await using var host = await StartAsync(timeout.Token);
        using var client = VigilChannel.Connect(host.Urls[0]);
        var put = await client.PutAsync("a/1", "1", timeout.Token);
        var (code, _, errors) = await EtcdMember
            .TryAsync(["--endpoints", host.Urls[0], "make-mirror", host.Urls[0], .. flags]).WaitAsync(timeout.Token);
        Assert.Equal(128, code);
        Assert.StartsWith("Error: the destination is the source itself", errors, StringComparison.Ordinal);
        Assert.Equal(put.Header.Revision, (await client.GetAsync("a/1", timeout.Token)).Header.Revision);
    }

    /// <summary>Two etcd clusters started with default settings have the same cluster id.</summary>
    [Fact]
    [Trait("Category", "Tools")]
    public async Task Different_clusters_with_the_same_id_are_distinguished()
    {
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        await using var one = await EtcdMember.StartAsync();
        await using var other = await EtcdMember.StartAsync();
        Assert.False(await IsEndlessAsync(one, other, "", ""));
        Assert.True(await IsEndlessAsync(one, one, "", ""));
        Assert.True(await IsEndlessAsync(one, one, "a", "ab"));
        Assert.False(await IsEndlessAsync(one, one, "ab", "a"));

        Task<bool> IsEndlessAsync(EtcdMember from, EtcdMember to, string prefix, string newPrefix) =>
            new MirrorSource(from.Client, new RetryUntilReachable(Silent, "source"), prefix, newPrefix).IsEndlessAsync(
                new MirrorTarget(to.Client, new RetryUntilReachable(Silent, "destination"), maxOps: 1), timeout.Token);
    }

    [Fact]
    public async Task The_destination_has_its_own_credentials()
    {
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        await using var from = await StartAsync(timeout.Token);
        await using var to = await StartAsync(timeout.Token);
        using var source = VigilChannel.Connect(from.Urls[0]);
        await source.PutAsync("a", "1", timeout.Token);
        using var destination = VigilChannel.Connect(to.Urls[0]);
        await destination.AddUserAsync("root", "right", timeout.Token);
        await destination.GrantRoleAsync("root", "root", timeout.Token);
        await destination.EnableAuthAsync(timeout.Token);
        await RefusedAsync("user name is empty");
        await RefusedAsync("authentication failed", "--dest-user", "root:wrong");
        await RefusedAsync("authentication failed", "--dest-user", "root", "--dest-password", "wrong");

        async Task RefusedAsync(string why, params string[] flags)
        {
            var (code, _, errors) = await EtcdMember.TryAsync(
                ["--endpoints", from.Urls[0], "make-mirror", to.Urls[0], .. flags]);
            Assert.NotEqual(0, code);
            Assert.Contains(why, errors, StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("make-mirror takes one destination argument")]
    [InlineData("cannot be set at the same time", "--dest-prefix", "a", "--no-dest-prefix", "127.0.0.1:1")]
    [InlineData("--max-txn-ops is 0", "--max-txn-ops", "0", "127.0.0.1:1")]
    [InlineData("--rev is -1", "--rev=-1", "127.0.0.1:1")]
    [InlineData("/nonexistent", "--dest-cacert", "/nonexistent", "127.0.0.1:1")]
    public async Task Invalid_make_mirror_arguments_are_refused(string why, params string[] words)
    {
        var (code, _, errors) = await EtcdMember.TryAsync(["make-mirror", .. words]);
        Assert.Equal(128, code);
        Assert.Contains(why, errors, StringComparison.Ordinal);
    }

    private static Task<VigilHost> StartAsync(CancellationToken token, string url = "http://127.0.0.1:0") =>
        VigilHost.StartAsync(new VigilServerOptions { InMemory = true, ListenClientUrls = [url] }, token);

    private static async Task<IEnumerable<string>> KeysAsync(
        VigilClient client, string prefix, CancellationToken token) =>
        (await client.GetAsync(KeySelector.Prefix(prefix), token)).Kvs
            .Select(kv => $"{kv.Key.ToStringUtf8()[prefix.Length..]}={kv.Value.ToStringUtf8()}");

    private static async Task<List<Event>> WatchAsync(VigilClient client, long from, CancellationToken token)
    {
        var seen = new List<Event>();
        var options = ClientWatchOptions.For(KeySelector.Prefix("copy/")) with { StartRevision = from };
        await foreach (var response in client.WatchAsync(options, token))
        {
            seen.AddRange(response.Events);
            if (seen.Exists(change => change.Kv.Key.ToStringUtf8() == "copy/~end"))
            {
                break;
            }
        }

        return seen;
    }

    private static RequestOp Put(string key, string value) => new()
    {
        RequestPut = new PutRequest { Key = ByteString.CopyFromUtf8(key), Value = ByteString.CopyFromUtf8(value) },
    };
}
