using Vigil.Core;
using Vigil.Raft;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;
using Vigil.Storage;
using Vigil.Tests.Impl.Storage;
using Vigil.Tests.Sim.Faults;
using Xunit;

namespace Vigil.Tests.Mutants;

/// <summary>Past failures that a search finds too rarely. Each script passes, and fails if its fix is undone.</summary>
public sealed class ScriptedFindingTests
{
    private const int DiskBytes = 1 << 20;

    [Fact]
    public void Deferred_progress_is_not_below_the_revision_of_its_request() => Check("ProgressBelowWhatWasSeen", () =>
    {
        var answers = new StreamAnswers(new MemoryTally());
        answers.AddProgress(revision: 2);
        Assert.False(answers.TryTake(behind: 0, current: 2, out _));
        answers.AddProgress(revision: 3);

        answers.DeferProgress();
        answers.PromiseDeferred(current: 3);

        return answers.TryTakeProgress(out _) && answers.TryTakeProgress(out var second) && second.Revision == 3;
    });

    [Fact]
    public void A_release_of_the_reserve_waits_for_an_earlier_one() => Check("ReleaseWithoutWaiting", () =>
        OnSmallDisk(async (image, _, space) =>
        {
            var earlier = space.ReleaseAsync();
            await space.ReleaseAsync();
            var isFree = !image.Names.Contains(FileNames.Reserve);
            await earlier;
            return isFree;
        }));

    [Fact]
    public void A_snapshot_cannot_take_the_space_of_a_released_reserve() => Check("SnapshotTakesReserve", () =>
        OnSmallDisk(async (image, _, space) =>
        {
            var (snapshot, isWriting) = (new TaskCompletionSource(), new TaskCompletionSource());
            var writing = space.TryWriteAsync(bytes: 100, async () =>
            {
                isWriting.SetResult();
                await snapshot.Task;
            });
            await isWriting.Task;
            var release = space.ReleaseAsync();
            await ReaderPauses.YieldAsync(steps: 100);
            var isKept = image.Names.Contains(FileNames.Reserve);
            snapshot.SetResult();
            await release;
            return await writing && isKept;
        }));

    [Fact]
    public void An_append_on_a_full_disk_deletes_the_segments_before_a_snapshot() => Check("KeepCoveredSegments", () =>
        OnSmallDisk(async (image, log, space) =>
        {
            for (var index = 1; index <= 20; index++)
            {
                await log.AppendAsync(new HardState(1, 0, index), [OnDisk.Entry(index, bytes: 900)], sync: true);
            }

            await log.SaveSnapshotAsync(OnDisk.Snapshot(20));
            await log.CutAsync();
            await space.ReleaseAsync();
            image.Faults = new DiskFaults { CapacityBytes = image.UsedBytes };

            var append = log.AppendAsync(null, [OnDisk.Entry(21, bytes: 5_000)], sync: true).AsTask();
            return await Record.ExceptionAsync(() => append) is null;
        }));

    [Fact]
    public void Segments_before_a_replaced_tail_are_deleted() => Check("LogKeptAfterReplacedTail", () =>
        OnSmallDisk(async (image, log, _) =>
        {
            // The three segments begin at the indexes 1, 11 and 8.
            await log.AppendAsync(new HardState(1, 0, 5), [.. Enumerable.Range(1, 10).Select(Entry)], sync: true);
            await log.CutAsync();
            await log.AppendAsync(new HardState(2, 0, 7), [OnDisk.Entry(7, term: 2)], sync: true);
            await log.CutAsync();

            await log.SaveSnapshotAsync(OnDisk.Snapshot(7, term: 2));
            await log.CompactAsync(keepFrom: 8);
            return image.Names.Count(name => FileNames.ReadSegment(name) is not null) == 1;

            static Entry Entry(int index) => OnDisk.Entry(index);
        }));

    /// <summary>A copy needs both other members as witnesses, and the slow one always lags behind the writes.</summary>
    [Fact]
    [Trait("Category", "Slow")]
    public void A_copy_is_verified_while_writes_continue() => Check("CompareOnlyCurrent", () =>
        Enumerable.Range(1, 5).All(seed =>
        {
            var isVerified = false;
            var report = TestExecution.Run(RunAsync, new RandomWalk((ulong)seed), TestBounds.Of(VigilCluster.Options));
            Assert.Null(report.Broken);
            return isVerified;

            async Task RunAsync(SimWorld world)
            {
                var cluster = SimCluster.Start(
                    world, new WorldOptions { Members = 3, MemberSyncsMs = [0, 0, 400], Tuning = Tuning.CorruptCheck });
                await world.Delay(TimeSpan.FromSeconds(20));
                var node = cluster.Members[0].Node!;
                node.Verification.NoteCopy(node.Status.Applied);
                for (var writes = 0; writes < 300 && !isVerified; writes++)
                {
                    await node.ProposeAsync(new WriteCommand(new PutOp("k", "v")), default);
                    await world.Delay(TimeSpan.FromMilliseconds(50));
                    isVerified = !node.Verification.IsCopy;
                }
            }
        }));

    [Theory]
    [InlineData("RemovalForgottenByLastVoter")]
    [InlineData("RemovalAnnouncedBeforeSync")]
    [InlineData("LeaveAlone")]
    [Trait("Category", "Slow")]
    public void The_last_voter_remembers_a_removal(string bug) =>
        Check(bug, static () => TwoMemberRemovalTests.SurvivesCrashes(executions: 40));

    private static void Check(string bug, Func<bool> passes)
    {
        Assert.True(passes());
        using var enabled = ActiveMutant.SwitchOn(bug);
        Assert.False(passes(), $"The script doesn't notice the bug {bug}.");
    }

    private static bool OnSmallDisk(Func<DiskImage, LogStore, DiskSpace, Task<bool>> script)
    {
        var (image, passes) = (new DiskImage("disk"), false);
        var options = OnDisk.Small with
        {
            FillBytes = 1_024,
            ReadDisk = () => ((image.Faults.CapacityBytes ?? DiskBytes) - image.UsedBytes, DiskBytes),
        };
        OnDisk.Run(image, async disk =>
        {
            using var log = await LogOpener.CreateAsync(disk, OnDisk.Identity, new HardState(1, 0, 0), null, options);
            await log.PrepareSpaceAsync();
            Assert.Contains(FileNames.Reserve, image.Names);
            passes = await script(image, log, log.Space!);
        });
        return passes;
    }
}
