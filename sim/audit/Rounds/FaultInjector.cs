using Grpc.Core;
using Vigil.Sim.Harness;

namespace Vigil.Sim.Audit;

/// <summary>Injects the faults of a story into the servers, and heals them.</summary>
/// <param name="story">The story.</param>
/// <param name="servers">The servers to inject the faults into.</param>
/// <param name="clients">The clients whose steps the faults are timed by.</param>
/// <param name="history">Records the faults.</param>
internal sealed class FaultInjector(
    AuditPlan story, AuditServers servers, RoundClients clients, HistoryRecorder history)
{
    /// <summary>How long a cluster may take to accept writes again: far longer than an election takes.</summary>
    private static readonly TimeSpan RecoveryTimeout = TimeSpan.FromSeconds(60);

    private readonly bool[] _isAway = new bool[servers.Count];

    /// <summary>Injects all faults; completes when everything is healed.</summary>
    /// <exception cref="AuditException">A member does not come back.</exception>
    public Task RunAsync() => story.IsSoak ? RunInTurnAsync() : Task.WhenAll(story.Faults.Select(RunAsync));

    private async Task RunInTurnAsync()
    {
        foreach (var fault in story.Faults)
        {
            await RunAsync(fault);
            var begin = TimeProvider.System.GetTimestamp();
            while (!(await clients.PutAsync(key: 0)).IsOk)
            {
                if (servers.Complaint() is not null || TimeProvider.System.GetElapsedTime(begin) > RecoveryTimeout)
                {
                    throw new AuditException($"No write was acknowledged after a fault of the kind {fault.Kind}.");
                }
            }
        }
    }

    private async Task RunAsync(AuditFault fault)
    {
        if (fault.Client is { } client)
        {
            await clients.BegunAsync(client, fault.Step);
        }

        var printer = 0;
        if (fault.Printed is { } text)
        {
            var printed = servers.PrintedAsync(fault.Member >= 0 ? fault.Member : null, text);
            if (await Task.WhenAny(printed, clients.Over) != printed)
            {
                return;
            }

            printer = await printed;
        }

        if (fault.AtMs > 0)
        {
            await Task.Delay(fault.AtMs);
        }

        int[] members = fault.Kind == AuditFaultKind.KillAll
            ? [.. Enumerable.Range(0, servers.Count)]
            : [fault.Member == AuditFault.Printer ? printer : await servers.FindAsync(fault.Member)];
        members = [.. members.Where(member => !_isAway[member])];
        if (members.Length == 0)
        {
            // Another fault is already affecting the member.
            return;
        }

        switch (fault.Kind)
        {
            case AuditFaultKind.Kill or AuditFaultKind.KillAll or AuditFaultKind.KillTwice:
                await KillAsync(members, fault);
                break;
            case AuditFaultKind.Pause:
                await PauseAsync(members[0], fault);
                break;
            case AuditFaultKind.FreezeDisk:
                await FreezeAsync(members[0], fault);
                break;
            case AuditFaultKind.Defragment or AuditFaultKind.Snapshot or AuditFaultKind.MoveLeader
                or AuditFaultKind.Replace:
                await OperateAsync(members[0], fault);
                break;
            default:
                await CutAsync(members[0], fault);
                break;
        }
    }

    private async Task WaitForEndAsync(AuditFault fault)
    {
        await Task.Delay(fault.LastsMs);
        if (fault is { Client: { } client, UntilStep: { } step })
        {
            await clients.BegunAsync(client, step);
        }
    }

    private async Task KillAsync(int[] members, AuditFault fault)
    {
        Array.ForEach(members, member => _isAway[member] = true);
        await SendKillAsync(members);
        var starting = fault.Kind == AuditFaultKind.KillTwice ? servers.RestartAsync(members[0]) : null;
        await WaitForEndAsync(fault);
        if (starting is not null)
        {
            await SendKillAsync(members);
            await starting;
        }

        await Task.WhenAll(members.Select(servers.RestartAsync));
        Array.ForEach(members, member => _isAway[member] = false);
        Note($"{Names(members)} is available again", FaultEffect.Strikes, members);
    }

    private Task SendKillAsync(int[] members)
    {
        var killing = Task.WhenAll(members.Select(servers.KillAsync));
        Note($"SIGKILL to {Names(members)}", FaultEffect.Replaces, members);
        return killing;
    }

    private async Task PauseAsync(int member, AuditFault fault)
    {
        var process = servers.ProcessOf(member)
            ?? throw new AuditException("Members given by --endpoints can't be paused. Omit --endpoints.");
        _isAway[member] = true;
        process.Current?.Pause();
        var record = Note($"SIGSTOP to {process.Name}", FaultEffect.Lasts, [member]);
        await WaitForEndAsync(fault);
        process.Current?.Resume();
        _isAway[member] = false;
        history.EndFault(record, $"SIGCONT to {process.Name}");
    }

    private async Task FreezeAsync(int member, AuditFault fault)
    {
        var disk = servers.DiskOf(member)
            ?? throw new AuditException("The disks of members given by --endpoints can't be frozen.");
        _isAway[member] = true;
        var record = Note($"the disk of {Names([member])} hangs", FaultEffect.Lasts, [member]);
        await disk.FreezeAsync();
        await WaitForEndAsync(fault);
        await disk.ThawAsync();
        _isAway[member] = false;
        history.EndFault(record, $"the disk of {Names([member])} works again");
    }

    /// <summary>Performs an operator's request. A refusal by the member is not a violation.</summary>
    private async Task OperateAsync(int member, AuditFault fault)
    {
        Note($"an operator requests {fault.Kind} of {Names([member])}", FaultEffect.Strikes, [member]);
        try
        {
            switch (fault.Kind)
            {
                case AuditFaultKind.Defragment:
                    await servers.Operator(member).DefragmentAsync(CancellationToken.None);
                    break;
                case AuditFaultKind.Snapshot:
                    await foreach (var _ in servers.Operator(member).SnapshotAsync(CancellationToken.None))
                    {
                    }

                    break;
                case AuditFaultKind.MoveLeader:
                    var answers = await servers.StatusAsync();
                    if (answers[(member + 1) % servers.Count] is { } next)
                    {
                        await servers.Operator(member).MoveLeaderAsync(next.Header.MemberId, CancellationToken.None);
                    }

                    break;
                default:
                    _isAway[member] = true;
                    await servers.ReplaceAsync(member);
                    break;
            }
        }
        catch (RpcException refused)
        {
            Note($"{fault.Kind} of {Names([member])} ended with {refused.StatusCode}", FaultEffect.Strikes, [member]);
        }
        finally
        {
            _isAway[member] = false;
        }
    }

    private async Task CutAsync(int member, AuditFault fault)
    {
        var links = new Cut(servers, story.Clients.Count).Of(fault.Kind, member);
        var record = Note($"{fault.Kind} of {Names([member])}", FaultEffect.Lasts, [member]);
        links.Begin();
        await WaitForEndAsync(fault);
        links.End();
        history.EndFault(record, $"the end of {fault.Kind} of {Names([member])}");
    }

    private FaultRecord Note(string text, FaultEffect effect, int[] members) =>
        history.Fault(text, effect, [.. members.Select(AuditServers.NameOf)]);

    private static string Names(int[] members) => string.Join(", ", members.Select(AuditServers.NameOf));
}
