using Google.Protobuf;
using Vigil.Api;
using Vigil.Seams;
using Vigil.Sim.Engine.Network;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Suites;

/// <summary>The steps from which scenarios on a <see cref="ModeledCluster"/> are composed.</summary>
internal static class ClusterSteps
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>Starts a cluster on a network without latency, and waits until it serves.</summary>
    /// <param name="world">The world of the execution.</param>
    /// <param name="options">The number of members and their settings.</param>
    /// <param name="adapt">Changes the members' configuration; null to keep it.</param>
    public static async Task<ModeledCluster> StartAsync(
        SimWorld world, WorldOptions options, Func<ClusterPlan, ClusterPlan>? adapt = null)
    {
        var cluster = Create(world, options, adapt);
        await cluster.SettleAsync();
        return cluster;
    }

    /// <summary>Creates a cluster whose members have not run a step yet.</summary>
    /// <inheritdoc cref="StartAsync" path="/param"/>
    public static ModeledCluster Create(SimWorld world, WorldOptions options, Func<ClusterPlan, ClusterPlan>? adapt)
    {
        world.Network.Options = new LinkOptions { WindowBytes = options.WindowBytes };
        return new ModeledCluster(world, new WorkloadRandom(world.Scheduler.Choices), options, adapt);
    }

    extension(ModeledMember member)
    {
        /// <summary>The machine of a member that has been started.</summary>
        public MemberHost Machine => member.Host ?? throw Invariant.Unreachable("The member was never started.");
    }

    extension(ModeledCluster cluster)
    {
        /// <summary>The leader of a cluster that has settled.</summary>
        public ModeledMember Elected => cluster.Leader ?? throw Invariant.Unreachable("No leader was elected.");

        /// <summary>Draws a present member other than the leader.</summary>
        public ModeledMember DrawFollower() =>
            cluster.Draw.OneOf("follower", cluster.Present.FindAll(member => member != cluster.Leader));

        /// <summary>Sends a put that may fail.</summary>
        /// <returns>The response or the exception.</returns>
        public Task<object> TryPutAsync(ModeledMember member, string key, string value = "")
        {
            var put = new PutRequest { Key = ByteString.CopyFromUtf8(key), Value = ByteString.CopyFromUtf8(value) };
            return cluster.CallsTo(member).EndOfAsync(call => new KV.KVClient(cluster.To(member)).PutAsync(put, call));
        }

        /// <summary>Kills a member's process.</summary>
        public void Kill(ModeledMember member)
        {
            cluster.Log($"{member.Name} is killed");
            member.Machine.Kill(isSilent: false);
            member.AbsentSince = cluster.Now;
            cluster.Rewire();
        }

        /// <summary>Partitions a member from the other members.</summary>
        public void Isolate(ModeledMember member)
        {
            cluster.Log($"{member.Name} is isolated");
            member.AbsentSince = cluster.Now;
            cluster.Rewire();
        }

        /// <summary>Starts a member that was killed.</summary>
        public void Start(ModeledMember member)
        {
            cluster.Log($"{member.Name} starts");
            (member.AbsentSince, member.PresentSince) = (null, cluster.Now);
            member.Machine.Start();
            cluster.Rewire();
        }

        /// <summary>Waits for a condition, and reports a violation if the condition doesn't hold in time.</summary>
        public async Task RequireWithinAsync(TimeSpan bound, Func<bool> holds, Law law, string violation)
        {
            var deadline = cluster.Now + bound;
            while (!holds() && cluster.Now < deadline)
            {
                await cluster.World.Delay(PollInterval);
            }

            cluster.Require(holds(), law, $"after {(long)bound.TotalMilliseconds} ms, {violation}");
        }
    }
}
