using Vigil.Raft;
using Vigil.Seams;
using Vigil.Sim.Engine;
using Vigil.Storage;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Storage;

/// <summary>A directory belongs to one member of one cluster, and only one process may use it.</summary>
public sealed class OwnershipTests
{
    [Fact]
    public void An_empty_disk_has_no_identity() => Assert.Null(IdentityOf(new DiskImage("disk")));

    [Fact]
    public void A_store_reports_its_identity()
    {
        var image = OnDisk.Lived();
        Assert.Equal(OnDisk.Identity, IdentityOf(image));
        OnDisk.CheckLived(OnDisk.Open(image));
    }

    [Theory]
    [InlineData(0xC2, 0xA1, "cluster c2")]
    [InlineData(0xC1, 0xA2, "member a2")]
    public void The_store_of_another_member_is_refused(ulong cluster, ulong member, string said) => Assert.Contains(
        said, OnDisk.Refused(OnDisk.Lived(), new StorageIdentity(cluster, member)).Message, StringComparison.Ordinal);

    [Fact]
    public void A_directory_with_foreign_files_is_refused()
    {
        var image = new DiskImage("disk");
        image.Put("holiday.jpg", [1, 2, 3]);
        Assert.Contains("holiday.jpg is not Vigil's", OnDisk.Refused(image).Message, StringComparison.Ordinal);
        Assert.IsType<StorageException>(OnDisk.Try(image, async disk => await CreateAsync(disk)));
        Assert.Equal(["holiday.jpg"], image.Names);
    }

    [Fact]
    public void A_log_without_its_identity_is_refused()
    {
        var image = OnDisk.Lived();
        image.Remove("meta");
        Assert.Contains("meta is missing", OnDisk.Refused(image).Message, StringComparison.Ordinal);
        Assert.IsType<StorageException>(OnDisk.Try(image, async disk => await CreateAsync(disk)));
    }

    [Fact]
    public void Creating_a_store_over_an_existing_one_is_refused()
    {
        var image = OnDisk.Lived();
        Assert.IsType<StorageException>(OnDisk.Try(image, async disk => await CreateAsync(disk)));
        OnDisk.CheckLived(OnDisk.Open(image));
    }

    [Fact]
    public void A_disk_can_be_opened_by_one_store_only()
    {
        var image = OnDisk.Lived();
        OnDisk.Run(image, async disk =>
        {
            var (first, _) = await LogOpener.OpenAsync(disk, OnDisk.Identity, OnDisk.Small);
            var refused = await Assert.ThrowsAsync<StorageException>(
                async () => await LogOpener.OpenAsync(disk, OnDisk.Identity, OnDisk.Small));
            Assert.Contains("is in use by another process", refused.Message, StringComparison.Ordinal);
            first.Dispose();
            (await LogOpener.OpenAsync(disk, OnDisk.Identity, OnDisk.Small)).Store.Dispose();
        });
    }

    /// <summary>
    /// Kills the process at each step, with crashes that keep any subset of unsynced writes: the result is a complete
    /// store, or one can be created.
    /// </summary>
    [SeededProperty(MaxTest = 50)]
    public void An_interrupted_creation_is_complete_or_can_be_repeated(ulong seed)
    {
        for (var steps = 1; ; steps++)
        {
            var image = new DiskImage("disk");
            var isDone = false;
            OnDisk.Try(
                image,
                async disk =>
                {
                    await CreateAsync(disk);
                    isDone = true;
                },
                steps);
            if (isDone)
            {
                return;
            }

            image.Crash(new ChoiceStream(new RandomWalk(unchecked(seed + (ulong)steps))));
            if (IdentityOf(image) is null)
            {
                OnDisk.Run(image, async disk => await CreateAsync(disk));
            }

            var found = OnDisk.Open(image);
            Assert.Equal((new HardState(1, 1, 3), 3, 0), (found.HardState, found.Snapshot?.Index, found.Entries.Count));
        }
    }

    private static async Task CreateAsync(IDisk disk) =>
        (await LogOpener.CreateAsync(disk, OnDisk.Identity, new HardState(1, 1, 3), OnDisk.Snapshot(3), OnDisk.Small))
            .Dispose();

    private static StorageIdentity? IdentityOf(DiskImage image)
    {
        StorageIdentity? identity = null;
        OnDisk.Run(image, async disk => identity = await LogOpener.IdentityAsync(disk));
        return identity;
    }
}
