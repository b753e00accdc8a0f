using Vigil.Core;
using Vigil.Replica;

namespace Vigil.Sim.Harness;

/// <summary>Checks that a durable member's state changes only in the steps in which it applies its log.</summary>
/// <remarks>Clients would notice any other change only after a restart, or at another member.</remarks>
/// <param name="name">The name of the member.</param>
/// <param name="fail">Reports a violation.</param>
internal sealed class LogCheck(string name, Action<Law, string> fail)
{
    private LocalMember? _member;
    private State _state;
    private long _applied;
    private bool _hasFailed;

    /// <summary>Compares a member with its state after its previous step. This takes no lock.</summary>
    /// <param name="member">The member of the current process; null until it has read its disk.</param>
    public void AfterStep(LocalMember? member)
    {
        if (_hasFailed || member is not { Cluster: ClusterNode node })
        {
            return;
        }

        var (keys, applied) = (member.Store.Content.Keyspace, node.Counted.Applied);
        var state = new State(
            keys.CurrentRevision, keys.CompactRevision, keys.Leases.Count, keys.Leases.Grants, keys.Timeline,
            member.Auth.State);
        if (member == _member && applied == _applied && state.FindChange(_state) is { } change)
        {
            _hasFailed = true;
            fail(Law.Logged, $"{change} in {name}, which has applied no entry since entry {applied}.");
        }

        (_member, _state, _applied) = (member, state, applied);
    }

    /// <summary>The timeline and the users are immutable, so each change replaces their object.</summary>
    private readonly record struct State(
        long Revision, long Compacted, long Leases, long Grants, Timeline Timeline, AuthState Users)
    {
        public string? FindChange(State before) =>
            Revision != before.Revision ? $"Revision {Revision} was written"
            : Compacted != before.Compacted ? $"The history was compacted at revision {Compacted}"
            : Grants != before.Grants ? "A lease was granted"
            : Leases != before.Leases ? "A lease has ended"
            : Timeline != before.Timeline ? "An epoch has begun"
            : !ReferenceEquals(Users, before.Users) ? "The users or roles have changed"
            : null;
    }
}
