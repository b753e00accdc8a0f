using Grpc.Core;
using Vigil.Api;
using Vigil.Server.Hosting;
using Vigil.Sim.Harness;
using Vigil.Storage;
using Vigil.Tests.Impl.Storage;
using Xunit;

namespace Vigil.Tests.Impl.Node;

/// <summary>What a member's files of values cost, and what happens when one is damaged.</summary>
public sealed class ValueFileTests
{
    private static readonly WorldOptions One = new() { Members = 1, SnapshotAfterBytes = 100_000 };

    [Fact]
    public void A_snapshot_writes_what_has_changed_and_the_values_leave_the_memory()
    {
        var stage = new ClusterStage(One);
        stage.Run(async () =>
        {
            await FillAsync(stage, "old", 100, 100_000);
            var (member, synced) = (stage.Leader, stage.Leader.Disk.BytesSynced);
            await FillAsync(stage, "new", 1, 100_000);
            Assert.InRange(member.Disk.BytesSynced - synced, 200_000, 1_000_000);
            Assert.Equal(0, member.Store?.Segments.CountBytes().InMemory);
            Assert.InRange(member.ValueFiles.Count, 2, 10);
        });
    }

    [Fact]
    public void The_space_of_deleted_keys_returns_without_further_writes()
    {
        var stage = new ClusterStage(One with { SnapshotAfterBytes = 2_000_000 });
        stage.Run(async () =>
        {
            for (var i = 0; i < 60; i++)
            {
                await stage.PutAsync($"gone{i}", 100_000);
                await stage.PutAsync($"kept{i}", 10_000);
            }

            await stage.FreeAsync("gone");
            await stage.SleepAsync(5);
            var member = stage.Leader;

            // Of 6.6 MB; less than 1 MiB of garbage is not worth a compaction.
            Assert.InRange(member.ValueFiles.Sum(name => member.Disk.Read(name).Length), 600_000, 1_650_000);
            stage.Cluster.Kill(0, isSilent: false);
            stage.Cluster.Start(0);
            await stage.SleepAsync(5);
            Assert.Equal(new string('v', 10_000), await stage.GetAsync("kept7"));
        });
    }

    [Fact]
    public void A_damaged_value_is_not_served_and_the_member_names_its_file()
    {
        var stage = new ClusterStage(One);
        stage.Run(async () =>
        {
            await FillAsync(stage, "key", 1, 100_000);
            var (disk, file) = (stage.Leader.Disk, Assert.Single(stage.Leader.ValueFiles));
            disk.Flip(file, bit: 8 * 500);
            var refusal = await Assert.ThrowsAsync<RpcException>(() => stage.GetAsync("key0"));
            Assert.True(EtcdErrors.Stopped.Is(refusal), refusal.Message);
            await ExpectAsync(stage, $"{file} can't be used, at byte 0: the checksum of the value of revision 2.0");
        });

        var frames = new List<LogFrame>();
        OnDisk.Run(stage.Cluster.Members[0].Disk, async disk => await LogDump.ReadAsync(disk, frames.Add));
        Assert.EndsWith(".val", Assert.Single(frames, frame => frame.Kind == LogFrameKind.Damage).File);
    }

    /// <summary>The value has its own checksum with it, which covers its revision too.</summary>
    [Fact]
    public void A_value_that_was_written_to_the_place_of_another_is_not_served()
    {
        const int Stored = 40_004;
        var stage = new ClusterStage(One);
        stage.Run(async () =>
        {
            await FillAsync(stage, "key", 3, 40_000);
            var (disk, file) = (stage.Leader.Disk, Assert.Single(stage.Leader.ValueFiles));
            var bytes = disk.Read(file).ToArray();
            stage.Cluster.Kill(0, isSilent: false);
            Array.Copy(bytes, Stored, bytes, 0, Stored);
            disk.Put(file, bytes);
            stage.Cluster.Start(0);
            await stage.SleepAsync(5);
            Assert.Equal(40_000, (await stage.GetAsync("key1")).Length);
            await Assert.ThrowsAsync<RpcException>(() => stage.GetAsync("key0"));
            await ExpectAsync(stage, "only the key \"key0\" is lost");
        });
    }

    [Theory]
    [InlineData("lost", " is missing")]
    [InlineData("cut", " can't be used, at byte 1000: it has 1000 bytes, and was written with 100056")]
    [InlineData("index", " can't be used, at byte 100004: the checksum of its index is wrong")]
    public void A_start_refuses_a_file_of_values_that_is_damaged(string damage, string message)
    {
        var stage = new ClusterStage(One);
        stage.Run(async () =>
        {
            await FillAsync(stage, "key", 1, 100_000);
            var (disk, file) = (stage.Leader.Disk, Assert.Single(stage.Leader.ValueFiles));
            stage.Cluster.Kill(0, isSilent: false);
            Action strike = damage switch
            {
                "lost" => () => disk.Remove(file),
                "cut" => () => disk.Put(file, disk.Read(file).AsSpan(0, 1000)),
                _ => () => disk.Flip(file, bit: 8 * 100_020),
            };
            strike();
            stage.Cluster.Start(0);
            await ExpectAsync(stage, file + message);
        });

        // So does wal dump.
        OnDisk.Run(stage.Cluster.Members[0].Disk, async disk => Assert.Contains(
            message, await MemberDirectory.FindRefusalAsync(disk), StringComparison.Ordinal));
    }

    /// <summary>The leader keeps up to an eighth of the store's size in entries for it.</summary>
    [Theory]
    [InlineData(10, 0)]
    [InlineData(40, 1)]
    public void A_follower_that_is_little_behind_a_large_store_needs_no_snapshot(int missed, int snapshots)
    {
        var stage = new ClusterStage(new WorldOptions { Members = 3, SnapshotAfterBytes = 10_000, KeepEntries = 0 });
        stage.Run(async () =>
        {
            await FillAsync(stage, "old", 100, 10_000);
            var follower = stage.Cluster.Members.First(member => member != stage.Leader);
            var before = follower.Counts.SnapshotsInstalled;
            follower.Kill(isSilent: false);
            await FillAsync(stage, "new", missed, 10_000);
            follower.Start();
            await stage.SleepAsync(10);
            Assert.Equal(snapshots, follower.Counts.SnapshotsInstalled - before);
            Assert.Equal(stage.Leader.Store?.Hash().Value, follower.Store?.Hash().Value);
        });
    }

    private static async Task FillAsync(ClusterStage stage, string prefix, int count, int bytes)
    {
        for (var i = 0; i < count; i++)
        {
            await stage.PutAsync($"{prefix}{i}", bytes);
        }

        await stage.SleepAsync(5);
    }

    private static async Task ExpectAsync(ClusterStage stage, string message)
    {
        await stage.SleepAsync(5);
        var failure = Assert.IsType<StorageException>(Assert.Single(stage.Failures));
        Assert.Contains(message, failure.Message, StringComparison.Ordinal);
        stage.Failures.Clear();
    }
}
