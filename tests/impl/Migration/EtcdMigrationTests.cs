using Google.Protobuf;
using Vigil.Api;
using Vigil.Client;
using Vigil.Client.Hosting;
using Vigil.Server.Hosting;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Migration;

/// <summary>A Vigil member created from a real etcd's data gives the same answers as that etcd.</summary>
public sealed class EtcdMigrationTests
{
    /// <summary>The revision at which history was compacted.</summary>
    public enum Compacted
    {
        /// <summary>No compaction.</summary>
        Never,

        /// <summary>A revision that put keys.</summary>
        AtPut,

        /// <summary>A revision that only deleted keys, of which etcd keeps nothing.</summary>
        AtDelete,

        /// <summary>The last revision, which deleted keys.</summary>
        AtLastDelete,
    }

    [Theory]
    [Trait("Category", "Tools")]
    [InlineData(Compacted.Never)]
    [InlineData(Compacted.AtPut)]
    [InlineData(Compacted.AtDelete)]
    [InlineData(Compacted.AtLastDelete)]
    public async Task A_migrated_member_answers_like_the_original_etcd(Compacted compacted)
    {
        using var timeout = new CancellationTokenSource(Hang.Timeout);
        await using var etcd = await EtcdMember.StartAsync();
        var from = await FillAsync(etcd.Client, compacted, timeout.Token);
        var file = await etcd.SaveAsync();
        await CompareHashesAsync(etcd.Client, file, from, timeout.Token);
        var last = (await etcd.Client.GetAsync("a", timeout.Token)).Header.Revision;
        var expected = await Content.OfAsync(etcd.Client, from, timeout.Token);
        var printed = await EtcdMember.RunAsync(
            "snapshot", "restore", file, "--data-dir", etcd.In("restored"), "--name", "r");
        Assert.Contains("restored to", printed, StringComparison.Ordinal);
        await using var restored = await EtcdMember.ServeAsync(etcd.In("restored"), "r", timeout.Token);
        using var client = VigilChannel.Connect(restored.Urls[0]);
        var actual = await Content.OfAsync(client, from, timeout.Token, to: last);

        // The write that ends the description follows the skipped revisions.
        var end = (await client.GetAsync("a", timeout.Token)).Header.Revision;
        Assert.InRange(end, last + 1_000_000_000, long.MaxValue);
        Assert.Equal(expected, actual.Replace($"{end}", $"{last + 1}", StringComparison.Ordinal));
        if (compacted != Compacted.Never)
        {
            var options = ClientWatchOptions.For(KeySelector.All) with { StartRevision = from - 1 };
            var refusal = await Assert.ThrowsAsync<WatchCompactedException>(async () =>
            {
                await foreach (var response in client.WatchAsync(options, timeout.Token))
                {
                    Assert.Empty(response.Events);
                }
            });
            Assert.Equal(from, refusal.CompactRevision);
        }
    }

    [Theory]
    [Trait("Category", "Tools")]
    [InlineData(Compacted.Never)]
    [InlineData(Compacted.AtPut)]
    [InlineData(Compacted.AtDelete)]
    [InlineData(Compacted.AtLastDelete)]
    public async Task An_etcd_restored_from_an_export_answers_like_one_with_the_same_writes(Compacted compacted)
    {
        using var timeout = new CancellationTokenSource(Hang.Timeout);
        await using var original = await EtcdMember.StartAsync();
        var from = await FillAsync(original.Client, compacted, timeout.Token);
        var file = await original.SaveAsync();
        await EtcdMember.RunAsync("migrate", file, "--data-dir", original.In("vigil"));
        await using var vigil = await EtcdMember.ServeAsync(original.In("vigil"), "m0", timeout.Token);
        await using var etcd = await EtcdMember.RestoreAsync(vigil.Urls[0]);
        Assert.Equal(
            (await original.Client.HashKvAsync(0, timeout.Token)).Hash,
            (await etcd.Client.HashKvAsync(0, timeout.Token)).Hash);
        Assert.Equal(
            await Content.OfAsync(original.Client, from, timeout.Token),
            await Content.OfAsync(etcd.Client, from, timeout.Token));

        // Its pages are split, merged and freed like any.
        var deleted = await etcd.Client.DeleteAsync(KeySelector.Prefix("many/"), timeout.Token);
        Assert.Equal(500, deleted.Deleted);
        await etcd.Client.CompactAsync(
            new CompactionRequest { Revision = deleted.Header.Revision, Physical = true }, timeout.Token);
        await etcd.Client.DefragmentAsync(timeout.Token);
        Assert.Equal(5, (await etcd.Client.GetAsync(KeySelector.All, timeout.Token)).Count);
    }

    [Fact]
    [Trait("Category", "Tools")]
    public async Task Keys_leases_and_users_of_Vigil_are_restored_by_etcd()
    {
        using var timeout = new CancellationTokenSource(Hang.Timeout);
        await using var vigil = await VigilHost.StartForTestAsync(timeout.Token);
        using var root = As(vigil.Urls[0], "root", "secret");
        var from = await FillAsync(root, Compacted.AtPut, timeout.Token);
        await root.AddUserAsync("root", "secret", timeout.Token);
        await root.GrantRoleAsync("root", "root", timeout.Token);
        await root.AddUserAsync("alice", "wonder", timeout.Token);
        await root.AddRoleAsync("app", timeout.Token);
        await root.GrantPermissionAsync("app", Permission.Types.Type.Read, KeySelector.Prefix("many/"), timeout.Token);
        await root.GrantRoleAsync("alice", "app", timeout.Token);
        await root.EnableAuthAsync(timeout.Token);

        await using var etcd = await EtcdMember.RestoreAsync(vigil.Urls[0], "--user", "root:secret");
        using var newRoot = As(etcd.Url, "root", "secret");
        Assert.Equal(
            await Content.OfAsync(root, from, timeout.Token), await Content.OfAsync(newRoot, from, timeout.Token));
        using var alice = As(etcd.Url, "alice", "wonder");
        Assert.Equal(1, (await alice.GetAsync("many/000", timeout.Token)).Count);
        await Assert.ThrowsAsync<Grpc.Core.RpcException>(() => alice.GetAsync("large", timeout.Token));
        await Assert.ThrowsAsync<Grpc.Core.RpcException>(() => etcd.Client.GetAsync("many/000", timeout.Token));
    }

    [Fact]
    [Trait("Category", "Tools")]
    public async Task Users_can_log_in_after_the_migration()
    {
        using var timeout = new CancellationTokenSource(Hang.Timeout);
        await using var etcd = await EtcdMember.StartAsync();
        await etcd.Client.PutAsync("app/a", "1", timeout.Token);
        await etcd.Client.AddUserAsync("root", "secret", timeout.Token);
        await etcd.Client.GrantRoleAsync("root", "root", timeout.Token);
        await etcd.Client.AddUserAsync("ci", password: null, timeout.Token);
        await EtcdMember.RunAsync("--endpoints", etcd.Url, "role", "add", "app");
        await EtcdMember.RunAsync(
            "--endpoints", etcd.Url, "role", "grant-permission", "app", "read", "app/", "--prefix");
        await etcd.Client.AddUserAsync("alice", "wonder", timeout.Token);
        await etcd.Client.GrantRoleAsync("alice", "app", timeout.Token);
        await etcd.Client.EnableAuthAsync(timeout.Token);
        var file = await etcd.SaveAsync("--user", "root:secret");
        using var root = As(etcd.Url, "root", "secret");
        var expected = await Content.OfAsync(root, 1, timeout.Token);

        var printed = await EtcdMember.RunAsync("migrate", file, "--data-dir", etcd.In("vigil"));
        Assert.Contains("3 users, 1 roles", printed, StringComparison.Ordinal);
        await using var vigil = await EtcdMember.ServeAsync(etcd.In("vigil"), "m0", timeout.Token);
        using var newRoot = As(vigil.Urls[0], "root", "secret");
        Assert.Equal(expected, await Content.OfAsync(newRoot, 1, timeout.Token));
        var status = await newRoot.GetAuthStatusAsync(timeout.Token);
        Assert.Equal((true, 8UL), (status.Enabled, status.AuthRevision));
        using var alice = As(vigil.Urls[0], "alice", "wonder");
        Assert.Equal(1, (await alice.GetAsync("app/a", timeout.Token)).Count);
        await Assert.ThrowsAsync<Grpc.Core.RpcException>(() => alice.PutAsync("app/a", "2", timeout.Token));
        using var nobody = VigilChannel.Connect(vigil.Urls[0]);
        await Assert.ThrowsAsync<Grpc.Core.RpcException>(() => nobody.GetAsync("app/a", timeout.Token));
    }

    [Fact]
    [Trait("Category", "Tools")]
    public async Task A_data_directory_can_be_migrated_only_after_etcd_has_stopped()
    {
        using var timeout = new CancellationTokenSource(Hang.Timeout);
        await using var etcd = await EtcdMember.StartAsync();
        await etcd.Client.PutAsync("a", "1", timeout.Token);
        var (code, _, errors) = await EtcdMember.TryAsync("migrate", etcd.DataDir, "--data-dir", etcd.In("vigil"));
        Assert.Equal(1, code);
        Assert.Contains("is in use by etcd: stop etcd first", errors, StringComparison.Ordinal);
        Assert.False(Directory.Exists(etcd.In("vigil")));
        await FillAsync(etcd.Client, Compacted.Never, timeout.Token);
        var last = (await etcd.Client.GetAsync("a", timeout.Token)).Header.Revision;
        var expected = await Content.OfAsync(etcd.Client, 1, timeout.Token);

        // etcd 3.4 does not record for a lease grant how far its database has advanced.
        await etcd.Client.GrantLeaseAsync(TimeSpan.FromHours(1), timeout.Token);
        await etcd.Client.DeleteAsync("missing", timeout.Token);
        var isThere = new Compare { Key = Utf8("missing"), Target = Compare.Types.CompareTarget.Version, Version = 1 };
        await etcd.Client.TxnAsync(
            new TxnRequest { Compare = { isThere }, Success = { Put("missing", "1") } }, timeout.Token);
        await etcd.StopAsync();

        await EtcdMember.RunAsync("migrate", etcd.DataDir, "--data-dir", etcd.In("vigil"));
        await using var vigil = await EtcdMember.ServeAsync(etcd.In("vigil"), "m0", timeout.Token);
        using var client = VigilChannel.Connect(vigil.Urls[0]);
        Assert.Equal(3, (await client.ListLeasesAsync(timeout.Token)).Leases.Count);
        Assert.Equal(WithoutLeases(expected), WithoutLeases(await Content.OfAsync(client, 1, timeout.Token, last)));

        static IEnumerable<string> WithoutLeases(string content) =>
            content.Split('\n').Where(line => !line.StartsWith("lease ", StringComparison.Ordinal));
    }

    [Fact]
    [Trait("Category", "Tools")]
    public async Task A_database_that_lags_behind_its_log_is_refused()
    {
        using var timeout = new CancellationTokenSource(Hang.Timeout);
        await using var etcd = await EtcdMember.StartAsync("--backend-batch-interval", "1h");
        await etcd.Client.PutAsync("a", "1", timeout.Token);
        await etcd.Client.DeleteAsync("a", timeout.Token);
        await etcd.KillAsync();
        var (code, _, errors) = await EtcdMember.TryAsync("migrate", etcd.DataDir, "--data-dir", etcd.In("vigil"));
        Assert.Equal(1, code);
        Assert.Matches("entry [0-9]+ of its WAL, a put, may be missing, and 1 more; start etcd", errors);
        Assert.False(Directory.Exists(etcd.In("vigil")));
    }

    private static async Task CompareHashesAsync(VigilClient client, string file, long from, CancellationToken token)
    {
        // etcd 3.4 refuses reads at the compacted revision itself.
        var last = (await client.GetAsync("a", token)).Header.Revision;
        foreach (var revision in (long[])[0, Math.Min(from + 3, last)])
        {
            if (revision == from)
            {
                continue;
            }

            var expected = await client.HashKvAsync(revision, token);
            var printed = await EtcdMember.RunAsync("hashkv", file, "--rev", $"{revision}");
            Assert.StartsWith($"{expected.Hash}, ", printed, StringComparison.Ordinal);
        }
    }

    private static VigilClient As(string url, string user, string password) => VigilChannel.Connect(
        [url], new VigilClientOptions { User = user, Password = password }, new VigilChannelOptions());

    /// <returns>The first revision that can be read.</returns>
    private static async Task<long> FillAsync(VigilClient client, Compacted compacted, CancellationToken token)
    {
        var lease = await client.GrantLeaseAsync(TimeSpan.FromMinutes(10), token);
        await client.GrantLeaseAsync(TimeSpan.FromHours(3), token);

        // Enough keys for branch pages, and one value that spans several pages.
        foreach (var part in Enumerable.Range(0, 600).Chunk(100))
        {
            var puts = part.Select(i => Put($"many/{i:000}", new string('x', 90)));
            await client.TxnAsync(new TxnRequest { Success = { puts } }, token);
        }

        await client.PutAsync("large", new string('l', 30_000), token);
        for (var i = 1; i <= 4; i++)
        {
            await client.PutAsync("a", $"{i}", token);
        }

        await client.PutAsync(new PutRequest { Key = Utf8("leased"), Value = Utf8("1"), Lease = lease.ID }, token);
        var put = (await client.PutAsync("b", "1", token)).Header.Revision;
        var delete = (await client.DeleteAsync("a", token)).Header.Revision;
        await client.PutAsync("a", "again", token);
        await client.TxnAsync(new TxnRequest { Success = { Put("c", "1"), Delete("b"), Put("d", "1") } }, token);
        await client.DeleteAsync(KeySelector.Prefix("many/1"), token);
        await client.PutAsync("d", "", token);
        var last = (await client.DeleteAsync("c", token)).Header.Revision;
        var revision = compacted switch
        {
            Compacted.AtPut => put,
            Compacted.AtDelete => delete,
            Compacted.AtLastDelete => last,
            _ => 1,
        };
        if (compacted != Compacted.Never)
        {
            await client.CompactAsync(new CompactionRequest { Revision = revision, Physical = true }, token);
        }

        return revision;
    }

    private static RequestOp Put(string key, string value) =>
        new() { RequestPut = new PutRequest { Key = Utf8(key), Value = Utf8(value) } };

    private static RequestOp Delete(string key) =>
        new() { RequestDeleteRange = new DeleteRangeRequest { Key = Utf8(key) } };

    private static ByteString Utf8(string text) => ByteString.CopyFromUtf8(text);
}
