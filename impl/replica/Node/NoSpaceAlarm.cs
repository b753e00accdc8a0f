using Grpc.Core;
using Vigil.Api;
using Vigil.Api.Peers;
using Vigil.Seams;

namespace Vigil.Replica;

/// <summary>Raises the NOSPACE alarm for this member, one proposal at a time. Thread-safe.</summary>
/// <remarks>Alarms of other members neither raise nor suppress it.</remarks>
internal sealed class NoSpaceAlarm(ulong member, Alarms alarms, Proposals proposals, Supervisor supervisor)
{
    /// <summary>1 while the alarm is being proposed: every write that would exceed the quota requests it.</summary>
    private int _isProposing;

    public void Raise()
    {
        if (!alarms.IsRaised(member, AlarmType.Nospace) && Interlocked.Exchange(ref _isProposing, 1) == 0)
        {
            supervisor.Run("node.alarm", ProposeAsync);
        }
    }

    private async Task ProposeAsync()
    {
        var alarm = new AlarmRequest
        {
            Action = AlarmRequest.Types.AlarmAction.Activate,
            MemberID = member,
            Alarm = AlarmType.Nospace,
        };
        try
        {
            var proposal = new Proposal { Alarm = alarm, IsAutomatic = true };
            await proposals.ProposeAsync(proposal, change: null, CancellationToken.None);
        }
        catch (RpcException)
        {
            // Not committed. The write that caused it is refused anyway, and the next one raises the alarm again.
        }
        finally
        {
            Volatile.Write(ref _isProposing, 0);
        }
    }
}
