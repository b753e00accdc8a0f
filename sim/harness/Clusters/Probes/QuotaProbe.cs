using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;

namespace Vigil.Sim.Harness;

/// <summary>
/// Sends a member a request that exceeds its quota: it must refuse, and every member must learn of the alarm.
/// </summary>
internal sealed class QuotaProbe(long quotaBytes, TimeProvider clock, Action<Law, string> fail)
{
    /// <summary>Longer than it takes to raise an alarm and inform all members when there are no faults.</summary>
    private static readonly TimeSpan Longest = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>Attempts a write that is too large and must change nothing.</summary>
    /// <param name="server">The server to send it to.</param>
    /// <param name="calls">Makes calls to the same server.</param>
    /// <param name="everybody">All servers.</param>
    public async Task RunAsync(CallInvoker server, ExpectedCalls calls, IReadOnlyList<CallInvoker> everybody)
    {
        var status = await calls.AnswerAsync(
            to => new Maintenance.MaintenanceClient(server).StatusAsync(new StatusRequest(), to));
        if (status is null || await ListAsync(server, AlarmType.Corrupt) is not { Count: 0 })
        {
            // A corruption alarm takes precedence.
            return;
        }

        var put = new PutRequest
        {
            Key = ByteString.CopyFromUtf8("probe"),
            Value = ByteString.CopyFrom(new byte[quotaBytes]),
        };
        await calls.RefuseAsync(to => new KV.KVClient(server).PutAsync(put, to), EtcdErrors.NoSpace);
        foreach (var txn in TxnPositions.Of(new RequestOp { RequestPut = put }))
        {
            await calls.RefuseAsync(to => new KV.KVClient(server).TxnAsync(txn, to), EtcdErrors.NoSpace);
        }

        var alarm = new AlarmMember { MemberID = status.Header.MemberId, Alarm = AlarmType.Nospace };
        foreach (var other in everybody)
        {
            await HearAsync(other, alarm);
        }

        async Task HearAsync(CallInvoker other, AlarmMember expected)
        {
            for (var waited = TimeSpan.Zero; waited < Longest; waited += PollInterval)
            {
                if ((await ListAsync(other, AlarmType.Nospace))?.Contains(expected) == true)
                {
                    return;
                }

                await Task.Delay(PollInterval, clock);
            }

            fail(
                Law.QuotaKept, $"A write was rejected for its size, but the alarm {expected.ToText()} was not raised.");
        }

        async Task<ICollection<AlarmMember>?> ListAsync(CallInvoker to, AlarmType type) => (await calls.AnswerAsync(
            options => new Maintenance.MaintenanceClient(to).AlarmAsync(
                new AlarmRequest { Action = AlarmRequest.Types.AlarmAction.Get, Alarm = type }, options)))?.Alarms;
    }
}
