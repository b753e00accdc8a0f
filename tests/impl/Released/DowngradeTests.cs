using Vigil.Core;
using Vigil.Server.Starting;
using Vigil.Sim.Engine.Disk;
using Vigil.Sim.Harness.Workloads;
using Vigil.Storage;
using Vigil.Tests.Impl.Node;
using Vigil.Tests.Impl.Storage;
using Xunit;

namespace Vigil.Tests.Impl.Released;

/// <summary>
/// A directory is converted for earlier builds. That the last release starts on it is checked by <c>.ci/kubernetes</c>.
/// </summary>
public sealed class DowngradeTests
{
    [Fact]
    public void A_directory_keeps_its_data_wherever_the_conversion_is_killed()
    {
        var seen = new HashSet<(int Format, bool HasValues)>();
        for (var steps = 1; !seen.Contains((1, false)); steps++)
        {
            WithStoppedMember(disk =>
            {
                Assert.Null(OnDisk.Try(disk, static one => DirectoryDowngrade.RunAsync(one), steps));
                seen.Add(StateOf(disk));
            });
        }

        Assert.Equal([(1, false), (1, true), (2, true)], seen.Order());
    }

    [Fact]
    public void A_second_conversion_changes_nothing() => WithStoppedMember(static disk =>
    {
        OnDisk.Run(disk, static one => DirectoryDowngrade.RunAsync(one));
        var once = ContentOf(disk);
        OnDisk.Run(disk, static one => DirectoryDowngrade.RunAsync(one));
        Assert.Equal(once, ContentOf(disk));
    });

    [Fact]
    public void More_data_than_earlier_builds_read_are_refused() => WithStoppedMember(static disk =>
    {
        var refused = OnDisk.Try(disk, static one => DirectoryDowngrade.RunAsync(one, maxBytes: 1000));
        var message = Assert.IsType<StorageException>(refused).Message;
        Assert.Contains("earlier builds read up to 1000", message, StringComparison.Ordinal);
        Assert.Equal((2, true), StateOf(disk));
    });

    /// <summary>Changes a copy of a killed member's disk, and checks that a member has the same data on it.</summary>
    private static void WithStoppedMember(Action<DiskImage> change)
    {
        var world = new WorldOptions { Members = 1, SnapshotAfterBytes = 1500 };
        var (first, disk, hash) = (new ClusterStage(world), new DiskImage("copy"), default(HashResult));
        first.Run(async () =>
        {
            for (var i = 0; i < 12; i++)
            {
                await first.PutAsync($"key{i % 5}", 400 + i);
            }

            await first.SleepAsync(2);
            hash = first.Leader.Store?.Hash(0).Value;
            Copy(first.Leader.Disk, disk);
        });
        change(disk);

        var second = new ClusterStage(world);
        second.Run(async () =>
        {
            var member = second.Leader;
            member.Kill(isSilent: false);
            Copy(disk, member.Disk);
            member.Start();
            await second.SleepAsync(10);
            Assert.NotNull(hash);
            Assert.Equal(hash, member.Store?.Hash(0).Value);
        });
    }

    private static void Copy(DiskImage from, DiskImage to)
    {
        foreach (var name in from.Names)
        {
            to.Put(name, from.Read(name));
        }
    }

    private static List<string> ContentOf(DiskImage disk) =>
        [.. disk.Names.Select(name => $"{name} {Convert.ToHexString(disk.Read(name))}")];

    private static (int Format, bool HasValues) StateOf(DiskImage disk) => (
        disk.Read(disk.Names.Last(static name => FileNames.ReadSnapshot(name) is not null))[8],
        disk.Names.Any(static name => FileNames.ReadValues(name) is not null));
}
