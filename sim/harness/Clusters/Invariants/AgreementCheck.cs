using System.Collections;
using System.Globalization;
using System.Reflection;
using Google.Protobuf;

namespace Vigil.Sim.Harness;

/// <summary>Checks that the members hold identical data once all faults are healed and the cluster is idle.</summary>
internal static class AgreementCheck
{
    private const BindingFlags Fields = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    /// <param name="cluster">The cluster.</param>
    /// <param name="compacts">Whether members compact automatically; a compaction entry may then be under way.</param>
    /// <param name="fail">Called for each violation.</param>
    public static void Check(SimCluster cluster, bool compacts, Action<Law, string> fail)
    {
        var states = new List<(MemberHost Member, long Applied, List<(string Name, string Value)> State)>();
        foreach (var member in cluster.Members)
        {
            if (member is { IsRunning: true, Node: { } node, Store: { } store })
            {
                if (member.HasIgnoredDisk)
                {
                    fail(Law.Reported, $"{member.Name} still serves, though a call of its disk has failed.");
                }

                CheckCounted(member.Name, node, fail);
                CheckPublished(member, node, fail);
                CheckStats(member.Name, node.Stats, fail);
                states.Add((member, node.Status.Applied, Describe(member, node, store)));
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
            else if (state.Zip(reference.State).FirstOrDefault(static pair => pair.First != pair.Second)
                is ({ Name: not null } its, var other))
            {
                fail(
                    Law.MembersAgree,
                    $"{its.Name} is {its.Value} in {member.Name}, and {other.Value} in {reference.Member.Name}.");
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

    /// <summary>The hash comes last, since any other difference says more.</summary>
    private static List<(string Name, string Value)> Describe(
        MemberHost member, Replica.ClusterNode node, Core.WatchableStore store)
    {
        var hash = store.Hash().Value;
        return
        [
            .. Dump("revision", hash.Revision),
            .. Dump("compact revision", hash.CompactRevision),
            .. Dump("leases", store.ListLeases().Select(lease => store.FindLease(lease.Id))),
            .. Dump("members", node.Membership),
            .. Dump("alarms", member.Alarms),
            .. Dump("users", member.Auth?.State),
            .. Dump("the hash of the keys", hash.Hash),
        ];
    }

    /// <summary>All fields of a value, by reflection: the format of snapshots could hide one that it forgets.</summary>
    /// <remarks>What decides which fields follow comes before them, so a first difference has one name.</remarks>
    private static IEnumerable<(string Name, string Value)> Dump(string name, object? value) => value switch
    {
        null => [(name, "missing")],
        string or Enum or IMessage or Core.Bytes => [(name, $"{value}")],
        IEnumerable items => items.Cast<object?>().SelectMany((item, place) => Dump($"{name}[{place}]", item))
            .Prepend(($"the number of {name}", $"{items.Cast<object?>().Count()}")),
        _ when value.GetType().IsPrimitive => [(name, Convert.ToString(value, CultureInfo.InvariantCulture) ?? "")],
        _ => value.GetType().GetFields(Fields)
            .SelectMany(field => Dump($"{name}.{field.Name.TrimStart('<', '_').Split('>')[0]}", field.GetValue(value)))
            .Prepend((name, "present")),
    };
}
