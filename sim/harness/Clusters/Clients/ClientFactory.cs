using Grpc.Core.Interceptors;
using Vigil.Client;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Harness;

/// <summary>Creates the clients of an execution. Each is a process that runs the production client library.</summary>
internal sealed class ClientFactory(
    WorldOptions world,
    SimCluster servers,
    SimNetwork network,
    HistoryRecorder history,
    LeaseBook leases,
    bool isCalm,
    Action<Law, string> fail)
{
    /// <summary>Creates a client.</summary>
    /// <param name="number">The client's index, from 0.</param>
    /// <param name="script">The script to run.</param>
    /// <param name="process">The process to run it in.</param>
    /// <param name="moveLeader">Transfers leadership to a member, on behalf of a process.</param>
    public SimClient Make(
        int number, ClientScript script, SimProcess process, Func<int, SimProcess, Task> moveLeader)
    {
        var known = world.KnowsOneMember ? 1 : servers.Names.Count;
        var connections = Enumerable.Range(number, known)
            .Select(i => network.Connect(process, servers.Names[i % servers.Names.Count]))
            .Select(connection => connection.Intercept(new PipelineObserver(history))).ToArray();
        var user = world.HasUsers ? SimUsers.UserOf(script) : null;
        var options = OptionsOf(number) with { User = user, Password = user is null ? "" : SimUsers.Password };
        var pacing = new Pacing(process, options, known, fail);
        var client = new VigilClient(
            [.. connections.Select(connection => new PacedInvoker(connection, pacing))],
            options with { OnWatchRead = pacing.AllowUnlimitedRetries },
            process.Clock,
            process,
            process,
            owned: []);
        return new SimClient(
            number,
            script,
            process,
            process.Clock,
            client,
            connections,
            history,
            leases,
            fail,
            world.RestsMs,
            world.ThinksMs,
            new SimOperator(
                servers, client, process, network, history,
                new SimInspector(servers, client, process, network, history, leases, fail),
                to => moveLeader(to, process)))
        {
            Limits = new CallLimits(process, options.RequestTimeout, world.GivesUpAfter, isCalm, fail),
            Pacing = pacing,
            User = user,
            OverlappingSteps = world.OverlappingSteps,
            Etcd = world.Etcd,
            RequiresLeader = world.RequiresLeader,
            FragmentBytes = world.ToServerLimits().FragmentBytes,
        };
    }

    /// <summary>Returns a client's options. Every other client has fewer attempts and shorter pauses.</summary>
    /// <param name="number">The client's index, from 0.</param>
    public VigilClientOptions OptionsOf(int number) => OptionsOf(world, number);

    /// <summary>The same in any world.</summary>
    public static VigilClientOptions OptionsOf(WorldOptions world, int number)
    {
        var options = new VigilClientOptions
        {
            AttemptsMax = 5,
            MergeWatches = world.Merges,
            SharedEventsMax = world.BufferEventsMax,

            // Room for either a single response or more than there ever is.
            SharedBytesMax = world.BuffersBytesMax < 1_000 ? 1 : new VigilClientOptions().SharedBytesMax,
            RequireLeader = world.RequiresLeader,
            RoundRobin = world.Tuning.HasFlag(Tuning.RoundRobin),
        };
        options = world.RequestTimeoutMs > 0
            ? options with { RequestTimeout = TimeSpan.FromMilliseconds(world.RequestTimeoutMs) }
            : options;
        return number % 2 == 0
            ? options
            : options with { AttemptsMax = 3, BackoffMax = TimeSpan.FromMilliseconds(150) };
    }
}
