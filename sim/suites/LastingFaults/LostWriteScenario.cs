using Vigil.Api;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;
using Vigil.Storage;

namespace Vigil.Sim.Suites;

/// <summary>
/// Two of three members acknowledge writes. One of the two is rolled back, and continues with the third member. The
/// other one, the keeper, then returns with committed entries that the cluster has lost.
/// </summary>
internal sealed class LostWriteScenario(ModeledCluster cluster, ModeledMember keeper)
{
    private static readonly TimeSpan CompareInterval = TimeSpan.FromSeconds(20);

    /// <summary>Longer than a dead connection goes unnoticed, an election and a comparison.</summary>
    private static readonly TimeSpan Bound = TimeSpan.FromSeconds(90);

    private readonly List<ModeledMember> _others = cluster.Members.FindAll(member => member != keeper);

    private List<ModeledMember> Running => cluster.Members.FindAll(static member => !HasExited(member));

    /// <summary>Whether writes have stopped until an operator decides which data is correct.</summary>
    /// <remarks>A leader in dispute sends no snapshot, so it may be unable to commit even the alarm.</remarks>
    private bool IsInDispute => Running.Exists(member =>
        member.Machine.Alarms.Any(static alarm => alarm.Alarm == AlarmType.Corrupt)
        || (member.Machine is { Notes.HasReportedDifference: true, Node: { Status: var status } node }
            && status.Leader == member.Id && node.Log.TermAt(status.Committed) < status.Term));

    /// <summary>Whether all running members follow one of them, and have the same data.</summary>
    private bool HasOneHistory => Running
        .Select(static member => member.Machine.Node is { Status: var status } node
            ? (status.Leader, status.Applied, node.Store.Hash().Value.Hash)
            : default)
        .Distinct().ToList() is [var only] && Running.Exists(member => member.Id == only.Leader);

    /// <summary>Runs one execution.</summary>
    public static async Task RunAsync(SimWorld world)
    {
        var options = world.Choose("snapshots", 3) == 1
            ? new WorldOptions { Members = 3, SnapshotAfterBytes = 1, KeepEntries = 0 }
            : new WorldOptions { Members = 3 };
        var cluster = await ClusterSteps.StartAsync(world, options, Adapt);
        await new LostWriteScenario(cluster, cluster.DrawAsked()).RunAsync();
    }

    private static bool HasExited(ModeledMember member) => member.Machine.Node?.Stopped.IsCancellationRequested == true;

    private static ClusterPlan Adapt(ClusterPlan plan) => plan with
    {
        Node = plan.Node with { CorruptCheckInterval = CompareInterval },
        OnFailure = (task, failure) =>
        {
            // The scenario checks which member has exited.
            if (failure is not StorageException)
            {
                plan.OnFailure(task, failure);
            }
        },
    };

    private async Task RunAsync()
    {
        var rolledBack = cluster.Draw.OneOf("rolled back", _others);
        cluster.Kill(rolledBack);
        var copy = rolledBack.Machine.Disk.Copy();
        cluster.Start(rolledBack);
        await cluster.SettleAsync();
        cluster.Kill(_others.Single(other => other != rolledBack));
        await WriteAsync("lost", least: 1);
        var lostTerm = keeper.Machine.Node?.Term;

        await RemoveKeeperAsync();
        cluster.Kill(rolledBack);
        cluster.Log($"the directory of {rolledBack.Name} is restored from the copy");
        rolledBack.Machine.RollBack(copy);
        rolledBack.LedTerm = 0;
        _others.ForEach(cluster.Start);
        await cluster.SettleAsync();
        var isTermReused = cluster.Elected.LedTerm <= lostTerm;
        await WriteAsync("kept", least: 0);

        await ReturnKeeperAsync();

        // The entries may be compacted, or look alike in a term that had two leaders. Then only the data can tell.
        var isDisputeAllowed = isTermReused || cluster.Options.KeepEntries == 0;
        if (isTermReused)
        {
            // While one history is a prefix of the other, the data differs only after the next write.
            await cluster.World.Delay(Bound / 3);
            await cluster.TryPutAsync(rolledBack, "next");
        }

        var deadline = cluster.Now + Bound;
        while (!HasOneHistory && !(isDisputeAllowed && IsInDispute))
        {
            if (cluster.Now > deadline)
            {
                var states = Running.Select(static member => $"{member.Name}: {member.Machine.Node?.Describe()}");
                cluster.Fail(Law.Contained, $"members run with different histories. {string.Join(". ", states)}");
                return;
            }

            await cluster.World.Delay(cluster.Options.TickInterval);
        }

        // The keeper's history can prevail only if its terms are not older.
        await cluster.World.Delay(2 * cluster.Options.RequestTimeout);
        var exited = cluster.Members.FindAll(HasExited);
        cluster.Require(
            exited is [] || (exited is [var one] && (one == keeper || isTermReused)),
            Law.Contained,
            $"{string.Join(" and ", exited.Select(static member => member.Name))} exited after the rollback");
    }

    /// <summary>Writes in one or several terms, so that either history can be longer or have later terms.</summary>
    private async Task WriteAsync(string value, int least)
    {
        await cluster.SettleAsync();
        foreach (var _ in cluster.World.Repeat(value, least + cluster.Draw.Below($"{value} puts", 6)))
        {
            if (cluster.Draw.Chance("election", 20))
            {
                var leader = cluster.Elected;
                cluster.Kill(leader);
                cluster.Start(leader);
                await cluster.SettleAsync();
            }

            await cluster.TryPutAsync(cluster.Elected, "k", value);
        }

        await cluster.SettleAsync();
    }

    private async Task RemoveKeeperAsync()
    {
        if (cluster.Draw.Chance("keeper is isolated", 30))
        {
            cluster.Isolate(keeper);
            return;
        }

        // Only a member that stops gracefully saves its commit index.
        if (cluster.Draw.Chance("keeper stops gracefully", 70))
        {
            await keeper.Machine.StopAsync();
        }

        cluster.Kill(keeper);
    }

    private async Task ReturnKeeperAsync()
    {
        // Members with different histories send each other messages that are otherwise impossible.
        cluster.Host.IsUnderAttack = true;

        // Without a leader, the keeper takes part in the election.
        if (cluster.Draw.Chance("leader restarts", 30))
        {
            var leader = cluster.Elected;
            await leader.Machine.StopAsync();
            cluster.Kill(leader);
            cluster.Start(leader);
        }

        cluster.Start(keeper);
    }
}
