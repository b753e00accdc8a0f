using Grpc.Core;
using Vigil.Api;
using Vigil.Sim.Harness;
using Xunit;

namespace Vigil.Tests.Impl.Node;

/// <summary>The NOSPACE alarm begins when a member has no room, and ends when it has room again.</summary>
public sealed class SpaceTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void The_alarm_ends_by_itself_when_a_tenth_of_the_quota_is_free(int members)
    {
        var stage = new ClusterStage(new WorldOptions { Members = members, QuotaBytes = 100_000 });
        stage.Run(async () =>
        {
            await stage.PutAsync("little", 2000);
            await FillAsync(stage, 1000);
            await stage.FreeAsync("little");
            await stage.SleepAsync(30);
            Assert.All(stage.Cluster.Members, member => Assert.Single(member.Alarms));
            await stage.FreeAsync("key1");
            await stage.SleepAsync(30);
            Assert.All(stage.Cluster.Members, member => Assert.Empty(member.Alarms));
            await stage.PutAsync("again", 1000);
        });
    }

    [Fact]
    public void An_alarm_that_an_operator_has_raised_stays()
    {
        var stage = new ClusterStage(new WorldOptions { Members = 1, QuotaBytes = 100_000 });
        stage.Run(async () =>
        {
            await FillAsync(stage, 1000);
            await stage.FreeAsync("key");
            await stage.SleepAsync(30);
            Assert.Empty(stage.Leader.Alarms);
            using var call = new Maintenance.MaintenanceClient(stage.Connect()).AlarmAsync(new AlarmRequest
            {
                Action = AlarmRequest.Types.AlarmAction.Activate,
                Alarm = AlarmType.Nospace,
                MemberID = stage.Leader.Identity.MemberId,
            });
            await call.ResponseAsync;
            await stage.SleepAsync(30);
            Assert.Single(stage.Leader.Alarms);
        });
    }

    [Theory]
    [InlineData(AlarmType.Nospace, false, 0)]
    [InlineData(AlarmType.Nospace, true, 0)]
    [InlineData(AlarmType.Corrupt, false, 1)]
    [InlineData(AlarmType.Corrupt, true, 0)]
    public void An_alarm_ends_when_its_member_is_removed_and_a_lack_of_space_also_when_it_is_silent(
        AlarmType type, bool isRemoved, int left)
    {
        var stage = new ClusterStage(new WorldOptions { Members = 3 });
        stage.Run(async () =>
        {
            var follower = stage.Cluster.Members.First(member => member != stage.Leader);
            var id = follower.Identity.MemberId;
            using var call = new Maintenance.MaintenanceClient(stage.Connect()).AlarmAsync(
                new AlarmRequest { Action = AlarmRequest.Types.AlarmAction.Activate, Alarm = type, MemberID = id });
            await call.ResponseAsync;
            await stage.SleepAsync(60);
            Assert.Single(stage.Leader.Alarms);

            follower.Kill(isSilent: false);
            if (isRemoved)
            {
                await stage.Leader.Node!.RemoveMemberAsync(id, default);
            }

            await stage.SleepAsync(isRemoved ? 5 : 30);
            Assert.Equal(left, stage.Leader.Alarms.Count);
        });
    }

    /// <summary>The index must fit twice into 9/16 of the heap. The values of a durable member don't count.</summary>
    [Fact]
    public void The_memory_budget_limits_the_index()
    {
        var stage = new ClusterStage(
            new WorldOptions { Members = 1 },
            plan => plan with { Limits = plan.Limits with { MemoryBudgetBytes = 1_800_000 } });
        stage.Run(async () =>
        {
            await FillAsync(stage, 1000, keyBytes: 600);
            var store = stage.Leader.Store;

            // The last write that fits can add a chunk to the index.
            Assert.InRange(store?.IndexBytes ?? 0, 320_000, 337_500 + (32 << 10));
            Assert.InRange(store?.SizeBytes ?? 0, 675_000, 1_800_000);

            // Each key leaves a tombstone at the compacted revision.
            await stage.FreeAsync("key");
            await stage.SleepAsync(30);
            await stage.PutAsync("again", 1000);

            // The check of the quota knows nothing of a budget.
            stage.Failures.RemoveAll(
                static failure => failure.Message.StartsWith("QuotaKept", StringComparison.Ordinal));
        });
    }

    /// <summary>Puts keys until one is refused.</summary>
    private static async Task FillAsync(ClusterStage stage, int bytes, int keyBytes = 0)
    {
        var refusal = await Assert.ThrowsAsync<RpcException>(async () =>
        {
            for (var i = 0; i < 1000; i++)
            {
                await stage.PutAsync($"key{i}".PadRight(keyBytes), bytes);
            }
        });
        Assert.True(EtcdErrors.NoSpace.Is(refusal), refusal.Message);
    }
}
