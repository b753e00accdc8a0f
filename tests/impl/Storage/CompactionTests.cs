using Vigil.Raft;
using Vigil.Sim.Engine;
using Vigil.Storage;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Storage;

/// <summary>
/// Removing obsolete files, interrupted at every step by crashes that keep any subset of unsynced writes.
/// </summary>
public sealed class CompactionTests
{
    private static readonly DiskImage LivedImage = OnDisk.Lived();

    [SeededProperty(MaxTest = 20)]
    public void An_interrupted_compaction_loses_nothing(ulong seed) =>
        Assert.Null(CutOff(seed));

    [SeededProperty(MaxTest = 20)]
    public void Installing_a_snapshot_is_atomic(ulong seed)
    {
        for (var steps = 1; ; steps++)
        {
            var (image, isDone) = (OnDisk.Lived(), false);
            OnDisk.Try(
                image,
                async disk =>
                {
                    var (store, _) = await LogOpener.OpenAsync(disk, OnDisk.Identity, OnDisk.Small);
                    await store.InstallSnapshotAsync(OnDisk.Snapshot(18, term: 4), new HardState(4, 1, 18));
                    isDone = true;
                },
                steps);
            image.Crash(new ChoiceStream(new RandomWalk(unchecked(seed + (ulong)steps))));
            var found = OnDisk.Open(image);
            if (found.Snapshot?.Index == 18)
            {
                Assert.Equal(
                    (new HardState(4, 1, 18), 4, 0), (found.HardState, found.Snapshot.Term, found.Entries.Count));
            }
            else
            {
                Assert.False(isDone);
                OnDisk.CheckLived(found);
            }

            if (isDone)
            {
                return;
            }
        }
    }

    /// <summary>
    /// Interrupts a compaction after each number of steps; returns why a later start failed, or null.
    /// </summary>
    private static string? CutOff(ulong seed)
    {
        for (var steps = 1; ; steps++)
        {
            var (image, isDone) = (LivedImage.Copy(), false);
            OnDisk.Try(
                image,
                async disk =>
                {
                    var (store, _) = await LogOpener.OpenAsync(disk, OnDisk.Identity, OnDisk.Small);
                    await store.SaveSnapshotAsync(OnDisk.Snapshot(19));
                    await store.CompactAsync(20);
                    isDone = true;
                },
                steps);
            image.Crash(new ChoiceStream(new RandomWalk(unchecked(seed + (ulong)steps))));
            try
            {
                OnDisk.CheckLived(OnDisk.Open(image));
            }
            catch (StorageException refused)
            {
                return refused.Message;
            }

            if (isDone)
            {
                return null;
            }
        }
    }
}
