using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;

namespace Vigil.Sim.Harness;

/// <summary>
/// Raises a corruption alarm for a member, checks which requests it still serves, and disarms the alarm.
/// </summary>
/// <remarks>
/// Source: etcd <c>server/etcdserver/apply.go</c>, <c>applierV3Corrupt</c>. Unlike etcd, Vigil continues to serve
/// reads.
/// </remarks>
internal sealed class AlarmProbe(CallInvoker server, ExpectedCalls calls)
{
    private static readonly ByteString Key = ByteString.CopyFromUtf8("probe");

    private readonly KV.KVClient _kv = new(server);
    private readonly Lease.LeaseClient _lease = new(server);
    private readonly Maintenance.MaintenanceClient _maintenance = new(server);

    /// <summary>Runs the probe, which only changes the alarm and reverts it.</summary>
    public async Task RunAsync()
    {
        var status = await calls.AnswerAsync(to => _maintenance.StatusAsync(new StatusRequest(), to));
        if (status is null)
        {
            return;
        }

        var alarm = new AlarmMember { MemberID = status.Header.MemberId, Alarm = AlarmType.Corrupt };
        await ChangeAsync(AlarmRequest.Types.AlarmAction.Activate, alarm);
        await RefuseAsync(_kv.PutAsync, new PutRequest { Key = Key });
        await RefuseAsync(_kv.DeleteRangeAsync, new DeleteRangeRequest { Key = Key });
        foreach (var txn in TxnPositions.Of(new RequestOp { RequestDeleteRange = new() { Key = Key } }))
        {
            await RefuseAsync(_kv.TxnAsync, txn);
        }

        await RefuseAsync(_kv.CompactAsync, new CompactionRequest { Revision = 1 });
        await RefuseAsync(_lease.LeaseGrantAsync, new LeaseGrantRequest { TTL = 60 });
        await RefuseAsync(_lease.LeaseRevokeAsync, new LeaseRevokeRequest { ID = 1 });
        await calls.AnswerAsync(to => _kv.RangeAsync(new RangeRequest { Key = Key }, to));
        await ChangeAsync(AlarmRequest.Types.AlarmAction.Deactivate, alarm);
        await calls.AnswerAsync(to => _kv.DeleteRangeAsync(new DeleteRangeRequest { Key = Key }, to));
    }

    private async Task ChangeAsync(AlarmRequest.Types.AlarmAction action, AlarmMember alarm)
    {
        var request = new AlarmRequest { Action = action, MemberID = alarm.MemberID, Alarm = alarm.Alarm };
        await calls.AnswerAsync(
            to => _maintenance.AlarmAsync(request, to),
            answer => answer.Alarms.Count == 1 && answer.Alarms[0].Equals(alarm));
    }

    private Task RefuseAsync<TRequest, TResponse>(
        Func<TRequest, CallOptions, AsyncUnaryCall<TResponse>> start, TRequest request)
        where TResponse : class => calls.RefuseAsync(to => start(request, to), EtcdErrors.Corrupt);
}
