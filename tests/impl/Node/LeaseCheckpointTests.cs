using Vigil.Core;
using Vigil.Replica;
using Vigil.Sim.Harness;
using Xunit;

namespace Vigil.Tests.Impl.Node;

/// <summary>The time left of leases under new leaders and after restarts.</summary>
public sealed class LeaseCheckpointTests
{
    private const long Id = 7;

    /// <summary>Long enough for an election.</summary>
    private const int Election = 10;

    [Fact]
    public void A_new_leader_continues_with_the_time_left()
    {
        var stage = new ClusterStage(new WorldOptions { Members = 3 });
        stage.Run(async () =>
        {
            await GrantAsync(stage, 200);
            await stage.SleepAsync(100);
            await KillLeaderAsync(stage);
            Assert.InRange(await LeftAsync(stage), 85, 91);
        });
    }

    [Fact]
    public void An_abandoned_lease_ends_although_leaders_change_more_often_than_its_ttl()
    {
        var stage = new ClusterStage(new WorldOptions { Members = 3 });
        stage.Run(async () =>
        {
            await GrantAsync(stage, 90);
            await Leader(stage).KeepAliveAsync(Id, default);
            for (var i = 0; i < 6; i++)
            {
                await stage.SleepAsync(20);
                await MoveAsync(stage, i % 3);
            }

            Assert.Equal(-1, await LeftAsync(stage));
        });
    }

    [Fact]
    public void An_abandoned_lease_ends_although_leaders_change_more_often_than_the_grace()
    {
        var stage = new ClusterStage(new WorldOptions { Members = 3 });
        stage.Run(async () =>
        {
            await GrantAsync(stage, 20);
            for (var i = 0; i < 7; i++)
            {
                await stage.SleepAsync(5);
                await MoveAsync(stage, i % 3);
            }

            Assert.Equal(-1, await LeftAsync(stage));
        });
    }

    [Fact]
    public void Renewals_of_many_other_leases_do_not_give_an_abandoned_lease_a_second_grace()
    {
        var stage = new ClusterStage(
            new WorldOptions { Members = 3 },
            plan => plan with { Node = plan.Node with { LeaseCheckpointInterval = TimeSpan.FromSeconds(3) } });
        stage.Run(async () =>
        {
            await MoveAsync(stage, 0);
            await GrantAsync(stage, 30);
            await stage.SleepAsync(25);
            await MoveAsync(stage, 1);
            for (var id = 100; id < 133; id++)
            {
                await Leader(stage).ProposeAsync(new GrantLeaseCommand(id, 30), default);
                await Leader(stage).KeepAliveAsync(id, default);
            }

            await stage.SleepAsync(4);
            await MoveAsync(stage, 2);
            Assert.InRange(await LeftAsync(stage), 4, 7);
        });
    }

    [Fact]
    public void The_only_member_continues_with_the_time_left_after_a_clean_stop()
    {
        var stage = new ClusterStage(new WorldOptions { Members = 1 });
        stage.Run(async () =>
        {
            await GrantAsync(stage, 200);
            await stage.SleepAsync(100);
            Assert.False(await Leader(stage).HandOverAsync(default));
            await KillLeaderAsync(stage);
            Assert.InRange(await LeftAsync(stage), 100 - Election - 3, 100);
        });
    }

    [Fact]
    public void A_renewal_counts_under_a_new_leader_and_only_the_first_is_written_to_the_log()
    {
        var stage = new ClusterStage(new WorldOptions { Members = 3 });
        stage.Run(async () =>
        {
            await GrantAsync(stage, 200);
            await stage.SleepAsync(100);
            var before = Leader(stage).Counted.Applied;
            for (var i = 0; i < 5; i++)
            {
                Assert.Equal(200, await Leader(stage).KeepAliveAsync(Id, default));
            }

            Assert.Equal(before + 1, Leader(stage).Counted.Applied);
            await KillLeaderAsync(stage);
            Assert.InRange(await LeftAsync(stage), 200 - Election, 202);
        });
    }

    [Fact]
    public void Many_leases_are_renewed_with_few_entries_and_those_of_another_ttl_keep_their_time()
    {
        var stage = new ClusterStage(new WorldOptions { Members = 3 });
        stage.Run(async () =>
        {
            await GrantAsync(stage, 200);
            var many = Enumerable.Range(100, 100).ToList();
            foreach (var id in many)
            {
                await Leader(stage).ProposeAsync(new GrantLeaseCommand(id, 150), default);
            }

            await stage.SleepAsync(100);
            var before = Leader(stage).Counted.Applied;
            foreach (var id in many)
            {
                Assert.Equal(150, await Leader(stage).KeepAliveAsync(id, default));
            }

            Assert.Equal(before + 33, Leader(stage).Counted.Applied);
            await KillLeaderAsync(stage);
            Assert.InRange((await Leader(stage).FindLeaseAsync(many[^1], default))?.Remaining ?? 0, 140, 152);
            Assert.InRange(await LeftAsync(stage), 70, 91);
        });
    }

    [Fact]
    public void A_lease_that_runs_out_during_an_election_can_still_be_renewed()
    {
        var stage = new ClusterStage(new WorldOptions { Members = 3 });
        stage.Run(async () =>
        {
            await GrantAsync(stage, 30);
            await stage.SleepAsync(29);
            await KillLeaderAsync(stage);
            Assert.Equal(30, await Leader(stage).KeepAliveAsync(Id, default));
        });
    }

    /// <param name="snapshotAfterBytes">With a low value the time comes from a snapshot, else from the log.</param>
    /// <param name="left">The time left at the last snapshot or checkpoint.</param>
    [Theory]
    [InlineData(1, 600)]
    [InlineData(1 << 20, 700)]
    public void A_restart_continues_with_the_last_checkpoint(int snapshotAfterBytes, int left)
    {
        var stage = new ClusterStage(new WorldOptions { Members = 1, SnapshotAfterBytes = snapshotAfterBytes });
        stage.Run(async () =>
        {
            await GrantAsync(stage, 1000);
            await stage.SleepAsync(400);
            await stage.PutAsync("key", 1000);
            await stage.SleepAsync(1);
            await KillLeaderAsync(stage);
            Assert.InRange(await LeftAsync(stage), left - Election - 3, left);
        });
    }

    [Fact]
    public void A_renewal_by_a_leader_of_an_earlier_build_counts_under_the_next_leader()
    {
        var stage = new ClusterStage(new WorldOptions { Members = 3, HasOlderMember = true });
        stage.Run(async () =>
        {
            await MoveAsync(stage, 1);
            await GrantAsync(stage, 200);
            await stage.SleepAsync(100);
            await MoveAsync(stage, 0);
            await Leader(stage).KeepAliveAsync(Id, default);
            await MoveAsync(stage, 1);
            Assert.InRange(await LeftAsync(stage), 195, 202);
        });
    }

    private static ClusterNode Leader(ClusterStage stage) =>
        stage.Leader.Node ?? throw new InvalidOperationException("The leader does not run.");

    private static async Task GrantAsync(ClusterStage stage, long seconds) => Assert.Equal(
        StoreError.None, (await Leader(stage).ProposeAsync(new GrantLeaseCommand(Id, seconds), default)).Error);

    private static async Task<long> LeftAsync(ClusterStage stage) =>
        (await Leader(stage).FindLeaseAsync(Id, default))?.Remaining ?? -1;

    private static async Task MoveAsync(ClusterStage stage, int member)
    {
        await Leader(stage).MoveLeaderAsync(stage.Cluster.IdOf(member), default);
        await stage.SleepAsync(1);
    }

    /// <summary>Kills the leader; it is started again only if it is the only member.</summary>
    private static async Task KillLeaderAsync(ClusterStage stage)
    {
        stage.Leader.Kill(isSilent: false);
        if (stage.Cluster.Members is [MemberHost only])
        {
            only.Start();
        }

        await stage.SleepAsync(Election);
    }
}
