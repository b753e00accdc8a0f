using Vigil.Core;
using Vigil.Sim.Engine;
using Vigil.Sim.Engine.Network;
using Vigil.Sim.Harness;
using Xunit;

namespace Vigil.Tests.Impl.Node;

/// <summary>
/// Rolling upgrades: members are replaced by newer builds one after the other, and one by an older build.
/// </summary>
public sealed class LogVersionTests
{
    private const int Older = 1;
    private const int Newer = 2;
    private const int StepsMax = 400_000;

    private readonly Scheduler _scheduler = new(new ChoiceStream(new RandomWalk(11)));
    private readonly Dictionary<string, int> _builds = new(StringComparer.Ordinal);
    private readonly List<Exception> _failures = [];

    /// <param name="snapshotAfterBytes">A low value makes members also learn the version from snapshots.</param>
    [Theory]
    [InlineData(1)]
    [InlineData(1 << 20)]
    public void New_features_wait_for_the_last_upgrade_and_then_block_downgrades(int snapshotAfterBytes)
    {
        var world = new WorldOptions { Members = 3, SnapshotAfterBytes = snapshotAfterBytes, KeepEntries = 2 };
        var plan = ClusterPlan.Of(
            world,
            default,
            (_, failure) => _failures.Add(failure),
            (law, what) => _failures.Add(new InvalidOperationException($"{law.Name}: {what}")));
        var cluster = SimCluster.Start(
            _scheduler,
            new SimNetwork(_scheduler, new LinkOptions()),
            plan with { VersionOf = name => _builds.GetValueOrDefault(name, Older) });
        var test = _scheduler.NewProcess("test");
        var end = test.Spawn("test", async () =>
        {
            await RestAsync(test);
            for (var i = 0; i < cluster.Members.Count; i++)
            {
                Assert.All(cluster.Members, member => Assert.Equal(Older, member.Node?.Membership.Version));
                await ReplaceAsync(test, cluster, i, Newer);
            }

            Assert.All(cluster.Members, member => Assert.Equal(Newer, member.Node?.Membership.Version));
            Assert.Empty(_failures);

            await ReplaceAsync(test, cluster, 0, Older);
            var failure = Assert.IsType<InvalidDataException>(Assert.Single(_failures));
            Assert.Equal(
                "The other members write version 2 of the log, and this build reads up to 1.", failure.Message);

            await ReplaceAsync(test, cluster, 0, Newer);
            Assert.Single(cluster.Members.Select(member => member.Store?.CurrentRevision).Distinct());
        });
        Assert.True(_scheduler.Run(end, StepsMax));
        Assert.True(end.IsCompletedSuccessfully, $"{end.Exception}");
    }

    private static Task RestAsync(SimProcess test) => Task.Delay(TimeSpan.FromSeconds(30), test.Clock);

    /// <summary>Stops a member and starts it again with another build; a write happens in between.</summary>
    private async Task ReplaceAsync(SimProcess test, SimCluster cluster, int member, int build)
    {
        cluster.Kill(member, isSilent: false);
        var other = cluster.Members[(member + 1) % cluster.Members.Count];
        await RestAsync(test);
        await (other.Node?.ProposeAsync(new WriteCommand(new PutOp("key", "value")), default).AsTask()
            ?? throw new InvalidOperationException($"{other.Name} does not run."));
        _builds[cluster.Members[member].Name] = build;
        cluster.Start(member);
        await RestAsync(test);
    }
}
