using Grpc.Core;
using Grpc.Core.Interceptors;
using Vigil.Replica;
using Vigil.Server.Hosting;
using Vigil.Sim.Engine;
using Vigil.Storage;

namespace Vigil.Sim.Harness;

/// <summary>The faults in which an operator stops a member, or starts it with another directory or flag.</summary>
internal sealed class StartFaults(SimCluster cluster, HistoryRecorder history, SimProcess process)
{
    /// <summary>How long an operator waits for a process before killing it.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    /// <summary>How often a member that refuses to start is started again, as a service manager would.</summary>
    private const int Starts = 4;

    /// <summary>Stops a member as SIGTERM does, and starts it.</summary>
    public async Task StopAsync(FaultStep fault, MemberHost victim, CancellationToken stop)
    {
        if (victim is not { IsHeld: false, IsRunning: true, Node: { } node })
        {
            return;
        }

        history.Fault($"{victim.Name} is stopped for {fault.LastsMs} ms", FaultEffect.Replaces, victim.Name);
        victim.IsHeld = true;
        await WithinAsync(victim.Process.Spawn("hand over", async () =>
        {
            try
            {
                await node.HandOverAsync(CancellationToken.None);
            }
            catch (RpcException)
            {
                // No member took over: the others will elect a leader.
            }
        }));
        await WithinAsync(victim.StopAsync());
        cluster.Kill(victim);
        await process.WaitForEndAsync(fault.LastsMs, stop);
        Release(victim);
    }

    /// <summary>Runs a founder on an empty directory, as if its volume was not mounted.</summary>
    /// <remarks>Only once the others know that it has run: before that, nothing tells it from a new member.</remarks>
    public async Task LoseDirectoryAsync(FaultStep fault, MemberHost victim, CancellationToken stop)
    {
        if (cluster.Members is not { Count: > 1 } members || members.Count > cluster.Names.Count
            || members.Any(member => member.IsHeld || member.IsLeaving || member.HasLostDirectory
                || (member != victim && !member.KnowsToHaveRun(victim))))
        {
            return;
        }

        history.Fault(
            $"{victim.Name} is killed, and started without its directory for {fault.LastsMs} ms",
            FaultEffect.Replaces,
            victim.Name);
        cluster.Kill(victim);
        victim.LoseDirectory();
        for (var i = 0; i < Starts; i++)
        {
            victim.Start();
            await process.WaitForEndAsync(fault.LastsMs / Starts, stop);
        }

        history.Fault($"{victim.Name} is started with its directory again", FaultEffect.Replaces, victim.Name);
        cluster.Kill(victim);
        victim.RegainDirectory();
        victim.Start();
    }

    /// <summary>Asks whether a cluster may be forced, perhaps with a wrong secret. Nothing is written.</summary>
    public async Task ForceByMistakeAsync(FaultStep fault, MemberHost victim)
    {
        if (victim.IsHeld || victim.HasRetired || victim.HasLostDirectory)
        {
            return;
        }

        history.Fault($"{victim.Name} is killed, and --force-new-cluster is tried", FaultEffect.Replaces, victim.Name);
        victim.IsHeld = true;
        cluster.Kill(victim);
        var isWrong = fault.Client == 0 && cluster.HasSecret;
        cluster.IsUnderAttack |= isWrong;
        var secret = isWrong ? new PeerSecret("a secret with a typing error"u8) : null;
        var answers = new CountedAnswers(victim.ConnectorOf(process, secret));
        var refused = victim.Disk.Refused;
        try
        {
            if (await ReadAsync(victim) is { } recovered)
            {
                var forced = new ForcedCluster(victim.StorageIdentity, recovered);
                await forced.CheckAsync(new PeerQuery(answers, process.Clock, ForcedCluster.TimeLimit), default);
                if (answers.Refusals > 0 || answers.Count >= Math.Max(1, forced.Others.Count))
                {
                    cluster.ReportSplit(
                        $"{victim.Name} would force a cluster, though {answers.Count} members respond.");
                }
            }
        }
        catch (Exception e) when (e is StartException || victim.IsInjected(e, refused))
        {
            // The operator starts it without the flag.
        }

        Release(victim);
    }

    /// <summary>Ends all members but the one with the newest log, which has every entry that was committed.</summary>
    public async Task ForceAsync()
    {
        var members = cluster.Members;
        if (members.Count > cluster.Names.Count
            || members.Any(static member => member.IsHeld || member.IsLeaving || member.HasLostDirectory))
        {
            return;
        }

        string[] names = [.. cluster.Names];
        history.Fault("all members fail", FaultEffect.Replaces, names);
        foreach (var member in members)
        {
            member.IsHeld = true;
            cluster.Kill(member);
        }

        if (await FindNewestAsync(members) is { } survivor)
        {
            history.Fault($"only {survivor.Name} returns, with --force-new-cluster", FaultEffect.Replaces, names);
            survivor.ForcesNewCluster = true;
            foreach (var lost in members.Where(member => member != survivor))
            {
                lost.IsLeaving = true;
                lost.Retire();
            }
        }

        members.ToList().ForEach(Release);
    }

    /// <returns>Null if no member has a log, or if a disk fails, so that the newest is unknown.</returns>
    private async Task<MemberHost?> FindNewestAsync(IEnumerable<MemberHost> stopped)
    {
        var logs = new List<(MemberHost Member, (long Term, long Index) End)>();
        foreach (var member in stopped)
        {
            var refused = member.Disk.Refused;
            try
            {
                if (await ReadAsync(member) is { Snapshot: { } snapshot } log)
                {
                    logs.Add((member, log.Entries is [.., var last] && last.Index > snapshot.Index
                        ? (last.Term, last.Index)
                        : (snapshot.Term, snapshot.Index)));
                }
            }
            catch (Exception e) when (member.IsInjected(e, refused))
            {
                return null;
            }
        }

        return logs.Count > 0 ? logs.MaxBy(static log => log.End).Member : null;
    }

    private void Release(MemberHost member)
    {
        history.Fault($"{member.Name} may start again", FaultEffect.Replaces, member.Name);
        member.IsHeld = false;
        member.Start();
    }

    /// <returns>Null if the member has not created its log yet.</returns>
    private async Task<Recovered?> ReadAsync(MemberHost stopped)
    {
        var disk = new SimDisk(process, stopped.Disk);
        var options = new StorageOptions { StateReader = MemberSnapshotReader.Create };
        return (await disk.ListAsync()).Contains(FileNames.Identity)
            ? await new LogRecovery(disk, stopped.StorageIdentity, options).ReadAsync()
            : null;
    }

    /// <summary>Waits for the work of a process that may be killed meanwhile, or whose disk may hang.</summary>
    private async Task WithinAsync(Task work)
    {
        using var over = new CancellationTokenSource();
        await Task.WhenAny(work, Task.Delay(Timeout, process.Clock, over.Token));
        over.Cancel();
    }

    /// <summary>Counts the members that answer a call or refuse it.</summary>
    private sealed class CountedAnswers(IPeerConnector peers) : Interceptor, IPeerConnector
    {
        public int Count { get; private set; }

        public int Refusals { get; private set; }

        public CallInvoker Connect(Api.Member member) => peers.Connect(member).Intercept(this);

        public override AsyncUnaryCall<TResponse> AsyncUnaryCall<TRequest, TResponse>(
            TRequest request,
            ClientInterceptorContext<TRequest, TResponse> context,
            AsyncUnaryCallContinuation<TRequest, TResponse> continuation)
        {
            var call = continuation(request, context);
            return new(CountAsync(), call.ResponseHeadersAsync, call.GetStatus, call.GetTrailers, call.Dispose);

            async Task<TResponse> CountAsync()
            {
                try
                {
                    var response = await call.ResponseAsync;
                    Count++;
                    return response;
                }
                catch (RpcException e) when (e.StatusCode == StatusCode.Unauthenticated)
                {
                    (Count, Refusals) = (Count + 1, Refusals + 1);
                    throw;
                }
            }
        }
    }
}
