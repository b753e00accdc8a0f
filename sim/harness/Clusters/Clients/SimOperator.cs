using Grpc.Core;
using Vigil.Client;
using Vigil.Seams;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Harness;

/// <summary>
/// The steps that a client executes as an operator: alarms, hashes and leadership transfers. The servers are judged
/// by their effects.
/// </summary>
internal sealed class SimOperator(
    SimCluster servers,
    VigilClient client,
    SimProcess process,
    SimNetwork network,
    HistoryRecorder history,
    SimInspector inspector,
    Func<int, Task> moveLeader)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    /// <summary>Executes one step.</summary>
    /// <param name="step">The step.</param>
    /// <param name="newest">The newest revision that the client knows.</param>
    public Task TakeAsync(ScriptStep step, long newest) => step switch
    {
        StatusStep look => inspector.CheckAsync(look),
        MoveLeaderStep move => history.RecordTransferAsync(() => moveLeader(move.Member)),
        AlarmStep { Act: AlarmAct.DisarmAll } => DisarmAllAsync(),
        AlarmStep alarm => ChangeAsync(
            alarm.Act switch
            {
                AlarmAct.Raise => Api.AlarmRequest.Types.AlarmAction.Activate,
                AlarmAct.Disarm => Api.AlarmRequest.Types.AlarmAction.Deactivate,
                _ => Api.AlarmRequest.Types.AlarmAction.Get,
            },
            servers.IdOf(alarm.Member),
            alarm.IsCorrupt ? Api.AlarmType.Corrupt : Api.AlarmType.Nospace),
        HashStep hash => HashAsync(hash.Member % servers.Names.Count, hash.Back == 0 ? 0 : newest - hash.Back),
        _ => throw Invariant.Unreachable("Unknown step of an operator."),
    };

    private async Task DisarmAllAsync()
    {
        var alarms = await ChangeAsync(Api.AlarmRequest.Types.AlarmAction.Get, 0, Api.AlarmType.None);
        foreach (var alarm in alarms?.Alarms ?? [])
        {
            await ChangeAsync(Api.AlarmRequest.Types.AlarmAction.Deactivate, alarm.MemberID, alarm.Alarm);
        }
    }

    private async Task<Api.AlarmResponse?> ChangeAsync(
        Api.AlarmRequest.Types.AlarmAction action, ulong member, Api.AlarmType type)
    {
        var request = new Api.AlarmRequest { Action = action, MemberID = member, Alarm = type };
        try
        {
            return await client.AlarmAsync(request, default);
        }
        catch (Exception e) when (e is RpcException or TimeoutException)
        {
            // Without a response the change may still take effect, like any write.
            return null;
        }
    }

    private async Task HashAsync(int member, long revision)
    {
        var name = servers.Names[member];
        using var timeout = new CancellationTokenSource(Timeout, process.Clock);
        try
        {
            var server = network.Connect(process, name);
            var options = await SimUsers.LogInAsync(server, SimUsers.OperatorOf(servers), timeout.Token);
            using var call = new Api.Maintenance.MaintenanceClient(server)
                .HashKVAsync(new Api.HashKVRequest { Revision = Math.Max(0, revision) }, options);
            var answer = await call.ResponseAsync;
            history.Hash(new HashRecord(
                name, Math.Max(0, revision), Math.Max(0, answer.CompactRevision), answer.HashRevision, answer.Hash)
            {
                IsOfClient = true,
            });
        }
        catch (RpcException)
        {
            // The revision was compacted, has not been reached by this member, or there was no response: no hash to
            // compare.
        }
    }
}
