using Vigil.Sim.Harness.Workloads;
using Vigil.Sim.Harness.Workloads.Faults;

namespace Vigil.Sim.Harness.Mutation.Etcd;

/// <summary>Describes a search scope by its differences from the default.</summary>
internal static class ScopeWords
{
    /// <summary>Returns a short description.</summary>
    public static string Of(WorkloadScope scope)
    {
        var words = new List<string>
        {
            scope.Members switch
            {
                [] => "one server",
                [var only] => $"clusters of {only}",
                var several => $"clusters of {string.Join(", ", several.Order())}",
            },
        };
        var usual = scope.Members.Count == 0 ? new FaultOptions() : FaultOptions.Cluster;
        if (scope.Faults.StepsMax == 0)
        {
            words.Add("no faults");
        }
        else if (!scope.Faults.Kinds.SequenceEqual(usual.Kinds))
        {
            words.Add("faults: " + string.Join(", ", scope.Faults.Kinds));
        }

        words.AddRange(scope.StepsMax > new WorkloadScope().StepsMax ? ["longer scripts"] : []);
        words.AddRange(scope.StepsMax < new WorkloadScope().StepsMax ? ["shorter scripts"] : []);
        words.AddRange(scope.MaxClients < new WorkloadScope().MaxClients ? ["fewer clients"] : []);
        words.AddRange(scope.SnapshotSizes.SequenceEqual(new WorkloadScope().SnapshotSizes) ? [] : ["small snapshots"]);
        words.AddRange(
            scope.KnowsOnePercent > new WorkloadScope().KnowsOnePercent ? ["clients that know one member"] : []);
        var leases = scope.LivesPercent - new WorkloadScope().LivesPercent;
        words.AddRange(leases > 0 ? ["more leases"] : []);
        var (added, by) = (scope.Added, new AdditionShares());
        words.AddRange(added.Hashes > by.Hashes ? ["more hashes"] : []);
        words.AddRange(added.Members > by.Members ? ["more membership changes"] : []);
        words.AddRange(added.Watches > by.Watches ? ["more raw streams"] : []);
        words.AddRange(added.AutoCompaction > by.AutoCompaction ? ["more automatic compaction"] : []);
        words.AddRange(added.Checkpoints > by.Checkpoints ? ["more checkpoints of leases"] : []);
        return string.Join("; ", words);
    }
}
