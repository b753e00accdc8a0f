using Vigil.Client.Hosting;
using Vigil.Seams.Hosting;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Properties.Serve;

/// <summary>Runs the clients and faults of a sweep's workload against real members, for the same oracle.</summary>
internal sealed class ServeExecution
{
    /// <summary>Longer than a client needs to give a silent connection up, and to resume its watches.</summary>
    private static readonly TimeSpan Calm = TimeSpan.FromSeconds(25);

    private readonly SimWorld _world;
    private readonly Workload _workload;
    private readonly ServeCluster _cluster;
    private readonly HistoryRecorder _history;
    private readonly LeaseBook _leases = new();
    private readonly List<SimClient> _clients = [];

    private ServeExecution(SimWorld world, Workload workload)
    {
        (_world, _workload) = (world, workload);
        _cluster = new ServeCluster(world, workload.World);
        _history = new HistoryRecorder(world.Clock);
    }

    /// <param name="world">The world.</param>
    /// <param name="disturbance">The faults to inject into the members; null for the faults of the workload.</param>
    public static Task RunAsync(SimWorld world, DisturbanceOptions? disturbance = null)
    {
        var faults = FaultOptions.Cluster with { Kinds = ServeFaults.Kinds, MaxDrift = 0 };
        var scope = WorkloadProfile.OfCluster(3) with { Faults = faults };
        return new ServeExecution(world, scope.Draw(world.Scheduler.Choices)).RunAsync(disturbance);
    }

    private async Task RunAsync(DisturbanceOptions? disturbance)
    {
        await _cluster.HealAsync();
        List<SimMachine> machines =
            [.. _workload.Clients.Select((script, i) => _world.Start($"client-{i}", _ => RunScriptAsync(i, script)))];
        await (disturbance is null
            ? new ServeFaults(_world, _cluster, machines).RunAsync(_workload.Faults)
            : _world.Disturb(disturbance with { Machines = [.. _cluster.Members.Select(static one => one.Name)] }));
        await _cluster.HealAsync();
        await Task.WhenAll(machines.Select(static machine => machine.Completion));
        _clients.ForEach(static client => client.Hurry(wakes: true));
        var newest = await ConvergeAsync();
        _history.End();
        foreach (var client in _clients)
        {
            await client.StopWatchesAsync();
        }

        await JudgeAsync(newest);
        var member = _cluster.Members[_world.Choose("serve.member", _cluster.Members.Count)];
        await new HttpChecks(_cluster, member).RunAsync();
        await new OperatorChecks(_world, _cluster, member).RunAsync();
    }

    private async Task RunScriptAsync(int number, ClientScript script)
    {
        var client = NewClient(number);
        _clients.Add(client);

        // The other steps of operators are judged by looking into the members.
        foreach (var step in script.Steps.Where(static step => step is not (AlarmStep or HashStep or StatusStep)))
        {
            var begin = _history.Seq;
            await (step is MoveLeaderStep move ? _cluster.MoveLeaderAsync(move.Member) : client.TakeAsync(step));
            foreach (var call in _history.Finish(null, converged: false).Operations
                .Where(call => call.Client == number && call.Invoked > begin))
            {
                _world.Log($"client-{number}", () => $"{call.Request} → {call.Outcome}");
            }

            await Task.Delay(_workload.World.ThinksMs);
        }
    }

    private SimClient NewClient(int number)
    {
        var (world, flags, all) = (_workload.World, _cluster.Flags, _cluster.Members);
        string[] known =
            [.. Enumerable.Range(number, world.KnowsOneMember ? 1 : all.Count).Select(i => all[i % all.Count].Name)];
        var channel = VigilChannel.Open(
            flags.UrlOf(known[0]), new VigilChannelOptions(), new ClientTls(flags.Tls ?? new VigilTlsOptions(), null));
        return new SimClient(
            number,
            new ClientScript([]),
            new PoolSpawner(),
            TimeProvider.System,
            flags.Connect(known, ClientFactory.OptionsOf(world, number)),
            [channel.CreateCallInvoker()],
            _history,
            _leases,
            Fail,
            world.RestsMs,
            thinksMs: 0,
            operators: null);
    }

    /// <summary>Waits until leases have ended and nothing changes; returns the last revision.</summary>
    private async Task<long> ConvergeAsync()
    {
        var (reader, newest) = (NewClient(_clients.Count), 0L);
        await _cluster.UntilAsync("all leases have ended, and the store is idle", async () =>
        {
            if (await reader.ReadNewestAsync() is not { } read || read.Kvs.Any(static kv => kv.Lease != 0))
            {
                return false;
            }

            newest = read.Revision;
            await Task.Delay(Calm);
            return (await reader.ReadNewestAsync())?.Revision == newest;
        });
        return newest;
    }

    private async Task JudgeAsync(long newest)
    {
        foreach (var member in _cluster.Members)
        {
            var hash = await member.Client.HashKvAsync(0, default);
            var compacted = Math.Max(0, hash.CompactRevision);
            _history.Hash(new HashRecord(member.Name, newest, compacted, hash.HashRevision, hash.Hash));
        }

        var history = _history.Finish(newest, converged: true);
        var verdict = new HistoryOracle(new OracleOptions { SingleMember = false }).Judge(history);
        verdict.Violations.ToList().ForEach(violation => Fail(violation.Law, violation.Message));
        HashCheck.Check(history.Hashes, verdict.AppliedUnknownWrites == 0 ? verdict.Order : null, Fail);
        _world.Note($"judges {history.Operations.Count} calls up to revision {newest}: {history.Hashes[0]}");
    }

    private void Fail(Law law, string message) => _world.Fail(law.Name, message);
}
