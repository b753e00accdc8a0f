using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Suites;

/// <summary>A member that can't reach a majority gets calls that depend on the majority.</summary>
internal static class MinorityScenarios
{
    /// <summary>A backup of a partitioned member fails, or has every write that was acknowledged before it.</summary>
    public static async Task BackUpAsync(SimWorld world)
    {
        var cluster = await ClusterSteps.StartAsync(world, new WorldOptions { Members = 3 });
        var member = cluster.DrawAsked();
        cluster.Isolate(member);
        await cluster.SettleAsync();
        var put = await cluster.TryPutAsync(cluster.Elected, "k") as PutResponse;

        var survivor = await ReadRevisionAsync([new("vigil-snapshot-consistency", "serializable")]);
        cluster.Require(survivor > 0, Law.Available, $"{member.Name} has rejected a serializable backup");

        var backup = ReadRevisionAsync([]);
        var isHealed = cluster.Draw.Chance("partition heals", 50);
        if (isHealed)
        {
            cluster.Start(member);
        }

        var revision = await backup;
        cluster.Require(
            !(revision < put?.Header.Revision),
            Law.LinearizableRevisions,
            $"a backup of {member.Name} has revision {revision}, but {put?.Header.Revision} was acknowledged");

        async Task<long?> ReadRevisionAsync(Metadata headers)
        {
            using var call = new Maintenance.MaintenanceClient(cluster.To(member)).Snapshot(new(), headers);
            try
            {
                await call.ResponseStream.MoveNext(CancellationToken.None);
                return call.ResponseStream.Current.Header.Revision;
            }
            catch (RpcException rejection) when (rejection.StatusCode == StatusCode.FailedPrecondition)
            {
                return null;
            }
        }
    }

    /// <summary>All members restart. A watch that requires a leader reaches the first one, and must go on.</summary>
    /// <remarks>etcd's client ends a watch after "no leader", and opens it again after a timeout.</remarks>
    public static async Task RestartAsync(SimWorld world)
    {
        var cluster = await ClusterSteps.StartAsync(world, new WorldOptions { Members = 3 });
        var first = cluster.DrawAsked();
        cluster.Members.ForEach(cluster.Kill);
        cluster.Start(first);
        await world.Delay(cluster.Options.TickInterval);

        var watch = WatchAsync();
        await world.Delay(cluster.Draw.Below("election timeouts alone", 10) * cluster.Options.ElectionTimeout);
        cluster.Members.FindAll(member => member != first).ForEach(cluster.Start);
        await cluster.SettleAsync();
        await cluster.RequireWithinAsync(
            cluster.Options.RequestTimeout, () => watch.IsCompleted, Law.Timely, "a watch still waits for a leader");
        await watch;

        async Task WatchAsync()
        {
            while (!await TryWatchAsync())
            {
                await world.Delay(cluster.Options.TickInterval);
            }
        }

        async Task<bool> TryWatchAsync()
        {
            using var call = new Watch.WatchClient(cluster.To(first)).Watch([new("hasleader", "true")]);
            try
            {
                await call.RequestStream.WriteAsync(new() { CreateRequest = new() { Key = ByteString.CopyFrom(1) } });
                return await call.ResponseStream.MoveNext(CancellationToken.None);
            }
            catch (RpcException failure) when (failure.StatusCode == StatusCode.Unavailable)
            {
                cluster.Require(
                    !EtcdErrors.NoLeader.Is(failure), Law.Available, $"{first.Name} ends a watch while it starts");
                return false;
            }
        }
    }
}
