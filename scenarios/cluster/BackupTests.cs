using Vigil.Client;
using Xunit;

namespace Vigil.Scenarios.Cluster;

/// <summary>Snapshots of a member, and new clusters that are restored from them.</summary>
[Trait("Category", "Slow")]
public sealed class BackupTests : IDisposable
{
    private readonly DataDirectory _directory = new();

    [Fact]
    [Trait("Category", "Long")]
    public async Task A_restored_member_continues_above_the_lost_revisions()
    {
        var file = _directory.In("backup.db");
        using (var member = new TestMember("a", _directory.In("a")))
        {
            await member.StartAsync();
            await member.Client.PutAsync("k", "1", Deadline.Token);
            await member.Client.PutAsync("gone", "1", Deadline.Token);
            await member.Client.DeleteAsync(KeySelector.Exactly("gone"), Deadline.Token);
            await member.Client.PutAsync("l", "2", Deadline.Token);
            Assert.Equal(
                $"Snapshot saved at {file}\n",
                await Cli.RunAsync("--endpoints", member.Endpoint, "snapshot", "save", file));
            await member.Client.PutAsync("lost", "3", Deadline.Token);
        }

        Assert.Matches("^[0-9a-f]+, 5, 4, [0-9.]+ k?B\n$", await Cli.RunAsync("snapshot", "status", file));
        using var restored = new TestMember("r", _directory.In("r"));

        // A separate file system contains this directory.
        Directory.CreateDirectory(Path.Combine(restored.Directory, "lost+found"));
        await Cli.RunAsync(
            "snapshot", "restore", file, "--data-dir", restored.Directory, "--name", "r",
            "--initial-advertise-peer-urls", restored.PeerUrl, "--bump-revision", "1000", "--mark-compacted");
        await restored.StartAsync();
        var client = restored.Client;
        var kept = (await client.GetAsync("k", Deadline.Token)).Kvs.Single();
        Assert.Equal(("1", 1), (kept.Value.ToStringUtf8(), kept.Version));
        Assert.Empty((await client.GetAsync("lost", Deadline.Token)).Kvs);
        Assert.Empty((await client.GetAsync("gone", Deadline.Token)).Kvs);

        // etcd's tools read the revision from the last record, before anything is written too.
        await Cli.RunAsync("--endpoints", restored.Endpoint, "snapshot", "save", file, "--etcd-format");
        var status = await Cli.RunAsync("snapshot", "status", file);
        var first = (await client.PutAsync("m", "4", Deadline.Token)).Header.Revision;
        Assert.Matches($"^[0-9a-f]+, {first - 1}, ", status);

        // A small bump doesn't replace the skip.
        Assert.InRange(first, 1_000_000_000, 99_999_999_999_999);

        // A client that saw the old revision 6, which is a different one now, learns that its history is gone.
        var options = ClientWatchOptions.For(KeySelector.All) with { StartRevision = 6 };
        var compacted = await Assert.ThrowsAsync<WatchCompactedException>(async () =>
        {
            await foreach (var response in client.WatchAsync(options, Deadline.Token))
            {
                Assert.Empty(response.Events);
            }
        });
        Assert.Equal(1005, compacted.CompactRevision);
        await restored.Process.KillAsync();
        await restored.StartAsync();
        Assert.Equal(first, (await client.GetAsync("m", Deadline.Token)).Header.Revision);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task A_cluster_that_is_restored_with_the_same_flags_has_another_id()
    {
        var file = _directory.In("backup.db");
        using var member = new TestMember("a", _directory.In("a"));
        await member.StartAsync();
        var before = (await member.Client.PutAsync("k", "1", Deadline.Token)).Header;
        await Cli.RunAsync("--endpoints", member.Endpoint, "snapshot", "save", file);
        await member.Process.KillAsync();
        Directory.Delete(member.Directory, recursive: true);

        var printed = await Cli.RunAsync(
            "snapshot", "restore", file, "--data-dir", member.Directory, "--name", "a",
            "--initial-advertise-peer-urls", member.PeerUrl);
        await member.StartAsync();
        var after = (await member.Client.GetAsync("k", Deadline.Token)).Header;
        Assert.Equal(before.MemberId, after.MemberId);
        Assert.NotEqual(before.ClusterId, after.ClusterId);
        Assert.Contains($"of cluster {after.ClusterId:x}", printed, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_cluster_of_three_can_be_restored_from_a_snapshot()
    {
        var file = _directory.In("backup.db");
        using (var member = new TestMember("a", _directory.In("old")))
        {
            await member.StartAsync();
            await member.Client.PutAsync("k", "1", Deadline.Token);
            await Cli.RunAsync("--endpoints", member.Endpoint, "snapshot", "save", file);
        }

        var members = ((string[])["a", "b", "c"]).Select(name => new TestMember(name, _directory.In(name))).ToList();
        try
        {
            var initial = string.Join(',', members.Select(member => member.Entry));
            foreach (var member in members)
            {
                await Cli.RunAsync(
                    "snapshot", "restore", file, "--data-dir", member.Directory, "--name", member.Name,
                    "--initial-cluster", initial, "--initial-advertise-peer-urls", member.PeerUrl);
            }

            await Task.WhenAll(members.Select(member => member.StartAsync()));
            await members[2].Client.PutAsync("l", "2", Deadline.Token);
            Assert.Equal(
                "1", (await members[0].Client.GetAsync("k", Deadline.Token)).Kvs.Single().Value.ToStringUtf8());
            Assert.Equal(3, (await members[0].Client.ListMembersAsync(Deadline.Token)).Members.Count);

            // A member needs a majority for every call until it has published its client URLs.
            await Deadline.UntilAsync("all members have published their client URLs", async () =>
                (await members[0].Client.ListMembersAsync(Deadline.Token)).Members.All(m => m.ClientURLs.Count > 0));

            // A lone survivor saves what it has.
            await Task.WhenAll(members.Skip(1).Select(member => member.Process.KillAsync()));
            Assert.Contains(
                "Snapshot saved",
                await Cli.RunAsync("--endpoints", members[0].Endpoint, "snapshot", "save", file, "--consistency", "s"),
                StringComparison.Ordinal);
        }
        finally
        {
            members.ForEach(member => member.Dispose());
        }
    }

    [Fact]
    public async Task An_invalid_snapshot_is_not_restored()
    {
        var file = _directory.In("backup.db");
        await File.WriteAllBytesAsync(file, new byte[1024 + 32]);
        await RefusedAsync(
            1, $"{file}: expected sha256 0000", "snapshot", "restore", file, "--data-dir", _directory.In("r"));
        await RefusedAsync(1, "not an etcd or Vigil snapshot", "snapshot", "restore", file, "--skip-hash-check");
        await RefusedAsync(128, "snapshot restore requires exactly one argument", "snapshot", "restore");
        await RefusedAsync(128, "--mark-compacted required if", "snapshot", "restore", file, "--bump-revision", "5");
        await RefusedAsync(
            128, "must be between 0 and", "snapshot", "restore", file, "--bump-revision", $"{long.MaxValue}");
        await RefusedAsync(1, "no such file or directory", "snapshot", "status", _directory.In("none"));
        Assert.False(Directory.Exists(_directory.In("r")));

        static async Task RefusedAsync(int exitCode, string message, params string[] arguments)
        {
            var (actual, _, errors) = await Cli.TryAsync(arguments);
            Assert.Equal(exitCode, actual);
            Assert.Contains(message, errors, StringComparison.Ordinal);
        }
    }

    public void Dispose() => _directory.Dispose();
}
