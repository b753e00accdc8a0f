using Vigil.Sim.Engine;

namespace Vigil.Sim.Harness;

/// <summary>
/// The faults that replace members, bring them back, or change membership during a leadership transfer.
/// </summary>
internal sealed class MembershipFaults(
    SimCluster cluster, MemberOperator operators, HistoryRecorder history, SimProcess process)
{
    /// <summary>
    /// Adds a member before removing the victim, so that the cluster never has fewer members than before.
    /// </summary>
    public async Task ReplaceAsync(MemberHost victim, CancellationToken stop)
    {
        var name = cluster.NewName();
        var begin = history.Fault($"{victim.Name} is being replaced by a new member", FaultEffect.Lasts, victim.Name);
        if (await operators.AddAsync(name, stop) is not { } added)
        {
            history.EndFault(begin, "no member could be added");
            return;
        }

        var learner = cluster.Join(added.Member.ID, [.. added.Members], name);
        learner.Start();
        if (!await operators.PromoteAsync(learner, stop))
        {
            history.EndFault(begin, $"{learner.Name} was added, but its promotion was not confirmed");
            return;
        }

        if (cluster.IsOnlyKnownMember(victim))
        {
            history.EndFault(begin, $"{learner.Name} was added; {victim.Name} stays: clients know no other member");
            return;
        }

        if (cluster.WouldStrandAnother(victim))
        {
            history.EndFault(begin, $"{learner.Name} was added; {victim.Name} stays: a stopped member knows no other");
            return;
        }

        history.EndFault(begin, await operators.RemoveAsync(victim, stop)
            ? $"{learner.Name} has replaced {victim.Name}"
            : $"{learner.Name} was added, but the removal of {victim.Name} was not confirmed");
    }

    /// <summary>
    /// Makes two membership changes in a row while leadership is transferred, so that the new leader may receive the
    /// first change together with the request to campaign.
    /// </summary>
    public async Task ChangeBesideMoveAsync(FaultStep fault, MemberHost victim, CancellationToken stop)
    {
        var name = cluster.NewName();
        var begin = history.Fault(
            $"a member is added and {(fault.Client == 0 ? "removed" : "promoted")} while leadership is transferred "
            + $"to {victim.Name}",
            FaultEffect.Lasts,
            victim.Name);
        var adding = operators.AddAsync(name, stop);
        var moving = MoveLeaderAsync(victim, process, stop);
        if (await adding is not { } added)
        {
            await moving;
            history.EndFault(begin, "no member could be added");
            return;
        }

        var learner = cluster.Join(added.Member.ID, [.. added.Members], name);
        learner.Start();
        await moving;
        moving = MoveLeaderAsync(victim, process, stop);
        var isDone = fault.Client == 0
            ? await operators.RemoveAsync(learner, stop)
            : await operators.PromoteAsync(learner, stop);
        await moving;
        history.EndFault(begin, isDone
            ? $"{learner.Name} {(learner.IsLeaving ? "was removed again" : "was promoted")}"
            : $"{learner.Name} was added, but the second change was not confirmed");
    }

    /// <summary>Replaces a machine: removes the member and adds a new one with the same name and address.</summary>
    public async Task ReturnAsync(MemberHost victim, CancellationToken stop)
    {
        if (cluster.IsOnlyKnownMember(victim) || cluster.WouldStrandAnother(victim) || cluster.IsRemovalPending
            || victim.IsLeaving)
        {
            return;
        }

        var begin = history.Fault(
            $"{victim.Name} is being replaced by a new member with the same name and address", FaultEffect.Lasts,
            victim.Name);
        if (!await operators.RemoveAsync(victim, stop))
        {
            history.EndFault(begin, $"the removal of {victim.Name} was not confirmed");
            return;
        }

        victim.Retire();
        if (await operators.AddAsync(victim.Name, stop) is not { } added)
        {
            history.EndFault(begin, "no member could be added");
            return;
        }

        var next = cluster.Join(added.Member.ID, [.. added.Members], victim.Name);
        next.Start();
        history.EndFault(begin, await operators.PromoteAsync(next, stop)
            ? $"the new {victim.Name} has replaced the old one"
            : $"the new {victim.Name} was added, but its promotion was not confirmed");
    }

    /// <summary>Requests a leadership transfer.</summary>
    /// <param name="target">The new leader.</param>
    /// <param name="caller">The process that sends the request.</param>
    /// <param name="stop">Cancels the request.</param>
    public Task MoveLeaderAsync(MemberHost target, SimProcess caller, CancellationToken stop)
    {
        var leader = cluster.Members[cluster.Resolve(FaultStep.Leader)];
        history.Fault(
            $"{leader.Name} is asked to transfer leadership to {target.Name}",
            FaultEffect.Strikes,
            leader.Name,
            target.Name);
        return operators.MoveLeaderAsync(leader, target, caller, stop);
    }
}
