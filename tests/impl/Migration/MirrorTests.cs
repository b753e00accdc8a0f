using Google.Protobuf;
using Vigil.Api;
using Vigil.Cli;
using Vigil.Cli.Mirror;
using Vigil.Client;
using Vigil.Client.Hosting;
using Vigil.Server.Hosting;
using Vigil.Tests.Support;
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
        using var timeout = new CancellationTokenSource(Hang.Timeout);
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
        var target = new MirrorTarget(Side(source), Side(destination), maxOps: 40);
        var mirror = new MirrorSource(Side(source), "a/", "copy/");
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
        using var timeout = new CancellationTokenSource(Hang.Timeout);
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
            Side(source), new(destination, new(Silent with { Error = errors }, "destination")), maxOps: 1);
        var mirror = new MirrorSource(Side(source), "", "");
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
        using var timeout = new CancellationTokenSource(Hang.Timeout);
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
        using var timeout = new CancellationTokenSource(Hang.Timeout);
        await using var one = await EtcdMember.StartAsync();
        await using var other = await EtcdMember.StartAsync();
        Assert.False(await IsEndlessAsync(one, other, "", ""));
        Assert.True(await IsEndlessAsync(one, one, "", ""));
        Assert.True(await IsEndlessAsync(one, one, "a", "ab"));
        Assert.False(await IsEndlessAsync(one, one, "ab", "a"));

        async Task<bool> IsEndlessAsync(EtcdMember from, EtcdMember to, string prefix, string newPrefix)
        {
            var source = new MirrorSource(Side(from.Client), prefix, newPrefix);
            var target = new MirrorTarget(Side(from.Client), Side(to.Client), maxOps: 1);
            return await source.IsDestinationAsync(target, timeout.Token) && source.OverlapsCopy;
        }
    }

    [Fact]
    public async Task A_leased_key_stays_while_its_lease_lives_and_expires_after_the_mirror_has_stopped()
    {
        using var timeout = new CancellationTokenSource(Hang.Timeout);
        var token = timeout.Token;
        await using var from = await StartAsync(token);
        await using var to = await StartAsync(token);
        using var source = VigilChannel.Connect(from.Urls[0]);
        using var destination = VigilChannel.Connect(to.Urls[0]);
        var lease = await PutLeasedAsync(source, "lock", seconds: 600, token);
        var copied = await MirrorUntilAsync(revision: 0, async () =>
        {
            await UntilAsync(destination, "lock", exists: true, token);
            Assert.Equal(lease, (await destination.GetAsync("lock", token)).Kvs[0].Lease);
            Assert.InRange((await destination.GetLeaseAsync(lease, withKeys: false, token)).GrantedTTL, 500, 600);

            // The copy of the lease ends, as during an outage of the destination.
            await destination.RevokeLeaseAsync(lease, token);
            var put = new PutRequest { Key = ByteString.CopyFromUtf8("second"), Lease = lease };
            await source.PutAsync(put, token);
            await UntilAsync(destination, "lock", exists: true, token);
        });

        // The copy ends while no mirror runs, and the next mirror restores its keys.
        await destination.RevokeLeaseAsync(lease, token);
        await MirrorUntilAsync(copied + 1, () => UntilAsync(destination, "lock", exists: true, token));

        // A key with a short lease, and a key whose lease has ended before the mirror reads its put.
        var revoked = await PutLeasedAsync(source, "revoked", seconds: 600, token);
        await source.RevokeLeaseAsync(revoked, token);
        await PutLeasedAsync(source, "short", seconds: 3, token);
        await source.PutAsync("last", "", token);
        await MirrorUntilAsync(copied + 1, () => UntilAsync(destination, "last", exists: true, token));
        await UntilAsync(destination, "short", exists: false, token);
        Assert.Equal(["last=", "lock=", "second="], await KeysAsync(destination, "", token));

        async Task<long> MirrorUntilAsync(long revision, Func<Task> check)
        {
            await using var target = new MirrorTarget(Side(source), Side(destination), maxOps: 128);
            var mirror = new MirrorSource(Side(source), "", "");
            if (revision == 0)
            {
                await mirror.CopyAsync(target, token);
            }

            using var isOver = CancellationTokenSource.CreateLinkedTokenSource(token);
            var following = mirror.FollowAsync(Math.Max(revision, mirror.Revision + 1), target, isOver.Token);
            await check();
            await isOver.CancelAsync();
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => following);
            return mirror.Revision;
        }
    }

    [Fact]
    public async Task The_destination_has_its_own_credentials()
    {
        using var timeout = new CancellationTokenSource(Hang.Timeout);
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

    internal static MirrorSide Side(VigilClient client) => new(client, new RetryUntilReachable(Silent, "cluster"));

    private static async Task<long> PutLeasedAsync(VigilClient client, string key, int seconds, CancellationToken token)
    {
        var lease = await client.GrantLeaseAsync(TimeSpan.FromSeconds(seconds), token);
        await client.PutAsync(new PutRequest { Key = ByteString.CopyFromUtf8(key), Lease = lease.ID }, token);
        return lease.ID;
    }

    /// <summary>Waits until a key exists, or until it doesn't.</summary>
    private static async Task UntilAsync(VigilClient client, string key, bool exists, CancellationToken token)
    {
        var read = await client.GetAsync(key, token);
        if (read.Count > 0 != exists)
        {
            var options = ClientWatchOptions.For(KeySelector.Prefix(key));
            await client.WatchAsync(options with { StartRevision = read.Header.Revision + 1 }, token)
                .FirstAsync(static response => response.Events.Count > 0, token);
        }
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
