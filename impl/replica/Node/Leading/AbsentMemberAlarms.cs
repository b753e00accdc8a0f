using Grpc.Core;
using Vigil.Api;
using Vigil.Api.Peers;
using Vigil.Raft;
using Vigil.Seams;

namespace Vigil.Replica;

/// <summary>
/// Has the leader disarm what would stop all writes for ever: any alarm of a removed member, and NOSPACE of a silent
/// one, which raises it again if it returns without room. Used by the node's loop only.
/// </summary>
/// <remarks>It is an ordinary entry, so members of earlier builds apply it too.</remarks>
internal sealed class AbsentMemberAlarms(
    RaftNode raft, Membership membership, Alarms alarms, Proposals proposals, Supervisor supervisor, int electionTicks)
{
    /// <summary>The election time-outs for which a member must have been silent.</summary>
    private const int SilentTimeouts = 10;

    /// <summary>The alarms of absent members, with the tick since which they are.</summary>
    private Dictionary<(ulong Member, AlarmType Type), long> _since = [];

    /// <summary>Called before an alarm is proposed to be disarmed. For the simulation.</summary>
    public Action<AlarmType, ulong>? OnDisarming { get; set; }

    /// <summary>Disarms the alarms of members that have been absent for long enough.</summary>
    /// <param name="ticks">The loop's tick count.</param>
    public void Tick(long ticks)
    {
        var before = _since;
        _since = [];
        foreach (var alarm in raft.Role == RaftRole.Leader ? alarms.List(AlarmType.None) : [])
        {
            var (id, type) = (alarm.MemberID, alarm.Alarm);
            var isRemoved = membership.IsRemoved(id);
            var isSilent = id != raft.Id && raft.ProgressOf(id) is { RecentActive: false };
            if (!isRemoved && !(isSilent && type == AlarmType.Nospace))
            {
                continue;
            }

            var since = before.GetValueOrDefault((id, type), ticks);
            if (ticks < since + (electionTicks * (isRemoved ? 1 : SilentTimeouts)))
            {
                _since[(id, type)] = since;
            }
            else
            {
                supervisor.Run("node.disarm", () => DisarmAsync(id, type));
            }
        }
    }

    private async Task DisarmAsync(ulong member, AlarmType type)
    {
        var request = new AlarmRequest
        {
            Action = AlarmRequest.Types.AlarmAction.Deactivate,
            MemberID = member,
            Alarm = type,
        };
        try
        {
            OnDisarming?.Invoke(type, member);
            await proposals.ProposeAsync(new Proposal { Alarm = request }, change: null, CancellationToken.None);
        }
        catch (RpcException)
        {
            // Not committed: the leader tries again after the same time.
        }
    }
}
