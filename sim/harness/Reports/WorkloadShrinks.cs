using Vigil.Sim.Harness.Workloads;
using Vigil.Sim.Harness.Workloads.Faults;

namespace Vigil.Sim.Harness.Reports;

/// <summary>Generates smaller variants of a workload, starting with the largest reductions.</summary>
public static class WorkloadShrinks
{
    private static readonly WorldOptions Plain = new();

    private static readonly Func<WorldOptions, WorldOptions>[] AllSimplifications =
    [
        static world => world with { Latencies = Plain.Latencies },
        static world => world with { WindowBytes = Plain.WindowBytes },
        static world => world with { BufferEventsMax = Plain.BufferEventsMax },
        static world => world with { BatchEventsMax = Plain.BatchEventsMax },
        static world => world with { SyncRevisionsMax = Plain.SyncRevisionsMax },
        static world => world with { BuffersBytesMax = Plain.BuffersBytesMax },
        static world => world with { Merges = Plain.Merges },
        static world => world with { ServerDrift = Plain.ServerDrift },
        static world => world with { ClientDrift = Plain.ClientDrift },
        static world => world with { MemberDrifts = Plain.MemberDrifts },
        static world => world with { MemberSyncsMs = Plain.MemberSyncsMs },
        static world => world with { SnapshotAfterBytes = Plain.SnapshotAfterBytes },
        static world => world with { KeepEntries = Plain.KeepEntries },
        static world => world with { ChunkBytes = Plain.ChunkBytes },
        static world => world with { SegmentBytes = Plain.SegmentBytes },
        static world => world with { FragmentBytes = Plain.FragmentBytes },
        static world => world with { AppliedBytesMax = Plain.AppliedBytesMax },
        static world => world with { RequiresLeader = Plain.RequiresLeader },
        static world => world with { RestsMs = Plain.RestsMs },
        static world => world with { ThinksMs = Plain.ThinksMs },
        static world => world with { PatienceMs = Plain.PatienceMs },
        static world => world with { KeepsMs = Plain.KeepsMs },
        static world => world with { KeepsRevisions = Plain.KeepsRevisions },
        static world => world with { QuotaBytes = Plain.QuotaBytes },
        static world => world with { IsSmall = Plain.IsSmall },
        static world => world with { KnowsOneMember = Plain.KnowsOneMember },
        static world => world with
        {
            Loss = Plain.Loss, LosesLeader = Plain.LosesLeader, Mistake = Plain.Mistake,
        },
        static world => world with { Mistake = Plain.Mistake },
        static world => world with { HasPeerSecret = Plain.HasPeerSecret },
        static world => world with { UsesGateway = Plain.UsesGateway },
        static world => world with { HasOlderMember = Plain.HasOlderMember },
        static world => world with { CheckpointsAllLeases = Plain.CheckpointsAllLeases },
    ];

    /// <summary>Returns the smaller variants. None equals <paramref name="workload"/>.</summary>
    public static IEnumerable<Workload> Of(Workload workload)
    {
        foreach (var faults in Without(workload.Faults))
        {
            yield return workload with { Faults = faults };
        }

        for (var i = 0; i < workload.Clients.Count && workload.Clients.Count > 1; i++)
        {
            yield return WithoutClient(workload, i);
        }

        for (var i = 0; i < workload.Clients.Count; i++)
        {
            foreach (var steps in Without(workload.Clients[i].Steps))
            {
                yield return WithSteps(workload, i, steps);
            }
        }

        foreach (var world in Simpler(workload.World))
        {
            yield return workload with { World = world };
        }

        for (var i = 0; i < workload.Clients.Count; i++)
        {
            for (var place = 0; place < workload.Clients[i].Steps.Count; place++)
            {
                foreach (var simpler in SimplerStep(workload, i, place))
                {
                    yield return simpler;
                }
            }
        }

        for (var i = 0; i < workload.Faults.Count; i++)
        {
            foreach (var simpler in SimplerFault(workload, i))
            {
                yield return simpler;
            }
        }
    }

    /// <summary>The variants with one step simplified.</summary>
    internal static IEnumerable<Workload> SimplerStep(Workload workload, int client, int place)
    {
        var steps = workload.Clients[client].Steps;
        return Simpler(steps[place]).Select(
            simpler => WithSteps(workload, client, [.. steps.Take(place), simpler, .. steps.Skip(place + 1)]));
    }

    /// <summary>The variants with one fault simplified.</summary>
    internal static IEnumerable<Workload> SimplerFault(Workload workload, int fault) =>
        Simpler(workload.Faults[fault]).Select(simpler => WithFault(workload, fault, simpler));

    /// <summary>The same options with fewer members, fewest first.</summary>
    internal static IEnumerable<WorldOptions> SmallerClusters(WorldOptions world) =>
        ((int[])[1, 3]).Where(members => members < world.Members).Select(members => world with { Members = members });

    /// <summary>The list without some run of items: halves, quarters, and so on down to single items.</summary>
    private static IEnumerable<T[]> Without<T>(IReadOnlyList<T> items)
    {
        for (var length = items.Count; length >= 1; length /= 2)
        {
            for (var start = 0; start < items.Count; start += length)
            {
                yield return [.. items.Take(start), .. items.Skip(start + length)];
            }
        }
    }

    /// <summary>The functions that reset one option each to its default, for the options that differ from it.</summary>
    internal static IReadOnlyList<Func<WorldOptions, WorldOptions>> SimplificationsOf(WorldOptions world) =>
        [.. AllSimplifications.Where(plainer => plainer(world) != world)];

    private static IEnumerable<WorldOptions> Simpler(WorldOptions world) =>
        [.. SmallerClusters(world), .. SimplificationsOf(world).Select(plainer => plainer(world))];

    /// <summary>The simpler variants of a step.</summary>
    internal static IEnumerable<ScriptStep> Simpler(ScriptStep step)
    {
        IEnumerable<ScriptStep> candidates = step switch
        {
            PutStep put =>
            [
                put with { PrevKv = false },
                put with { Lease = 0 },
                put with { Key = 0 },
                put with { IgnoreValue = false },
                put with { IgnoreLease = false },
                put with { Padding = 0 },
            ],
            DeleteStep delete =>
                [new PutStep(delete.Key, false), delete with { Count = 1 }, delete with { PrevKv = false }],
            GetStep get =>
            [
                new GetStep(get.Key, get.Count, get.Back, get.Limit),
                get with { Count = 1 },
                get with { Back = 0 },
                get with { Limit = 0 },
                get with { Order = 0 },
                get with { KeysOnly = false },
                get with { CountOnly = false },
                get with { Number = ReadNumber.None, Value = 0, IsExact = false },
            ],
            TxnStep txn =>
            [
                txn with { Condition = TxnCondition.None },
                txn with { Fill = 0 },
                .. Without(txn.Compares).Select(compares => txn with { Compares = compares }),
                .. Without(txn.Then).Select(then => txn with { Then = then }),
                .. Without(txn.Else).Select(otherwise => txn with { Else = otherwise }),
                txn with { Reads = false },
                txn with { ReadsBack = 0 },
                txn with { Lease = 0 },
                txn with { Nests = false },
                txn with { Otherwise = [], OtherwisePadding = 0 },
                txn with { OtherwisePadding = 0 },
                .. Without(txn.Puts).Select(puts => txn with { Puts = puts }),
                .. Without(txn.Deletes).Select(deletes => txn with { Deletes = deletes }),
            ],
            WatchStep watch =>
            [
                watch with { Exact = 0 },
                watch with { Pace = 0 },
                watch with { RestMs = 0 },
                watch with { ProgressNotify = false },
                watch with { FromCompacted = false },
                watch with { Resync = false },
                watch with { SnapshotFirst = false },
                watch with { FromLast = false },
                watch with { AsksEvery = 0 },
                watch with { CrashAfter = 0 },
                watch with { PrevKv = false },
                watch with { NoPut = false },
                watch with { NoDelete = false },
                watch with { Count = 1 },
                watch with { Back = 0 },
            ],
            StreamStep stream =>
            [
                .. stream.Watches.Take(1),
                .. Without(stream.Watches)
                .Where(left => left.Length > 0).Select(left => stream with { Watches = left }),
                stream with { ChoosesIds = false },
                stream with { AsksEvery = 0 },
                stream with { CancelsAfter = 0 },
                stream with { Pipelines = false },
                stream with { Fragments = false },
                stream with { Recreates = 0 },
            ],
            KeepAliveStep keep => [keep with { Beside = 0 }],
            GrantStep grant => [grant with { Again = 0 }],
            HashStep hash => [hash with { Back = 0 }, hash with { Member = 0 }],
            AlarmStep alarm => [alarm with { IsCorrupt = false }, alarm with { Member = 0 }],
            CompactStep compact => [compact with { Back = 0 }],
            PauseStep pause => [pause with { Steps = pause.Steps / 2 }],
            _ => [],
        };
        return candidates.Where(candidate => !candidate.Equals(step) && candidate is not PauseStep { Steps: 0 });
    }

    private static IEnumerable<FaultStep> Simpler(FaultStep fault)
    {
        FaultStep[] candidates =
        [
            fault with { Kind = FaultKind.Reset, Client = Math.Max(0, fault.Client), LastsMs = 5, Overlaps = false },
            fault with { Overlaps = false },
            fault with { After = 0 },
            fault with { WaitsMs = 0 },
            fault with { After = fault.After / 2 },
            fault with { After = Math.Max(0, fault.After - 1) },
        ];
        return candidates.Where(candidate => candidate != fault);
    }

    private static Workload WithoutClient(Workload workload, int client) =>
        workload with { Clients = [.. workload.Clients.Where((_, i) => i != client)] };

    private static Workload WithSteps(Workload workload, int client, IReadOnlyList<ScriptStep> steps) =>
        workload with { Clients = [.. workload.Clients.Select((c, i) => i == client ? new ClientScript(steps) : c)] };

    private static Workload WithFault(Workload workload, int fault, FaultStep replacement) =>
        workload with { Faults = [.. workload.Faults.Select((f, i) => i == fault ? replacement : f)] };
}
