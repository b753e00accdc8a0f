using Vigil.Sim.Harness;

namespace Vigil.Sim.Sweeps;

/// <summary>Describes a search scope by its differences from the default.</summary>
internal static class ScopeWords
{
    private static readonly (Feature Feature, string Words)[] MoreOf =
    [
        (Feature.KnowsOneMember, "clients that know one member"),
        (Feature.LeaseLives, "more leases"),
        (Feature.Hashes, "more hashes"),
        (Feature.MemberChanges, "more membership changes"),
        (Feature.ReusedWatches, "more raw streams"),
        (Feature.AutoCompaction, "more automatic compaction"),
        (Feature.Checkpoints, "more checkpoints of leases"),
    ];

    /// <summary>Returns a short description.</summary>
    public static string Of(WorkloadProfile scope)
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
            words.Add("faults: " + string.Join(", ", scope.Faults.Kinds.Distinct()));
        }

        var steps = scope.Scripts.Max(static script => script.MaxSteps) - WorkloadProfiles.Server.Scripts[0].MaxSteps;
        words.AddRange(steps > 0 ? ["longer scripts"] : steps < 0 ? ["shorter scripts"] : []);
        words.AddRange(scope.Clients.Max < WorkloadProfiles.Server.Clients.Max ? ["fewer clients"] : []);
        words.AddRange(scope.HasSmallSnapshots ? ["small snapshots"] : []);
        words.AddRange(
            from more in MoreOf where scope.PercentOf(more.Feature) > more.Feature.Percent select more.Words);
        return string.Join("; ", words);
    }
}
