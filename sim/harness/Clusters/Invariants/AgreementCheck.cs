namespace Vigil.Sim.Harness;

/// <summary>Checks that the members hold identical data once all faults are healed and the cluster is idle.</summary>
internal static class AgreementCheck
{
    /// <param name="cluster">The cluster.</param>
    /// <param name="compacts">Whether members compact automatically; a compaction entry may then be under way.</param>
    /// <param name="fail">Called for each violation.</param>
    public static void Check(SimCluster cluster, bool compacts, Action<Law, string> fail)
    {
        var states = new List<(MemberHost Member, long Applied, MemberFields State)>();
        foreach (var member in cluster.Members)
        {
            if (member is { IsRunning: true, Node: { } node, Assembly: { } assembly })
            {
                if (member.HasIgnoredDisk)
                {
                    fail(Law.Reported, $"{member.Name} still serves, though a call of its disk has failed.");
                }

                CheckCounted(member.Name, node, fail);
                CheckPublished(member, node, fail);
                CheckStats(member.Name, node.Stats, fail);
                states.Add((member, node.Status.Applied, MemberFields.WithHash(member.Name, assembly)));
            }
            else if (!member.HasRetired)
            {
                fail(Law.Convergence, $"{member.Name} does not serve at the end of the execution.");
            }
        }

        var newest = states.Max(state => state.Applied);
        var reference = states.First(state => state.Applied == newest);
        foreach (var (member, applied, state) in states)
        {
            if (reference.Member.Node is { } leader && leader.Membership.IsRemoved(member.Identity.MemberId))
            {
                fail(Law.Convergence, $"{member.Name} was removed and still serves at the end of the execution.");
            }
            else if (compacts && applied == newest - 1)
            {
                // This member's state is one entry behind.
                continue;
            }
            else if (applied < newest)
            {
                fail(
                    Law.Convergence,
                    $"{member.Name} has applied {applied} entries and {reference.Member.Name} {newest}, though "
                    + $"the cluster is idle. {member.Name}: {member.Node?.Describe()}. {reference.Member.Name}: "
                    + $"{reference.Member.Node?.Describe()}.");
            }
            else if (state.FindDifference(reference.State) is { } difference)
            {
                fail(Law.MembersAgree, difference);
            }
        }
    }

    /// <summary>
    /// Checks that the member list shown to clients matches Raft's configuration, including the roles.
    /// </summary>
    private static void CheckCounted(string name, Replica.ClusterNode node, Action<Law, string> fail)
    {
        var (_, conf) = node.Counted;
        var voters = node.Members.Where(member => !member.IsLearner).Select(member => member.ID);
        var learners = node.Members.Where(member => member.IsLearner).Select(member => member.ID);
        if (!conf.Voters.Order().SequenceEqual(voters.Order())
            || !conf.Learners.Order().SequenceEqual(learners.Order()))
        {
            fail(Law.MembersAgree, $"{name} has {conf} in Raft, but lists {node.Members.ToText()}.");
        }
    }

    /// <summary>Checks that every running member has published its client URLs.</summary>
    private static void CheckPublished(
        MemberHost member, Replica.ClusterNode node, Action<Law, string> fail)
    {
        var listed = node.Members.FirstOrDefault(other => other.ID == member.Identity.MemberId);
        if (listed is not null
            && (listed.Name != member.Name || !listed.ClientURLs.SequenceEqual(member.Identity.ClientUrls)))
        {
            fail(Law.Reported, $"{member.Name} is listed as {listed.ToText()} at the end of the execution.");
        }
    }

    private static void CheckStats(string name, Replica.NodeStats stats, Action<Law, string> fail)
    {
        // A member's own proposals may still be under way; leftovers are checked when it stops.
        if (stats is not { LeaderChanges: > 0, EntriesSkipped: 0 })
        {
            fail(Law.Reported, $"{name} counts {stats} at the end of the execution.");
        }
    }
}
