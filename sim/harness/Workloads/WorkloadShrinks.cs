namespace Vigil.Sim.Harness;

/// <summary>Generates smaller variants of a workload, starting with the largest reductions.</summary>
internal static class WorkloadShrinks
{
    /// <summary>The options that scripts, faults and time limits are drawn for, so that they can't be reset.</summary>
    private static readonly string[] Fixed =
    [
        nameof(WorldOptions.Keys), nameof(WorldOptions.Members), nameof(WorldOptions.HasLongTicks),
        nameof(WorldOptions.HasShortTicks), nameof(WorldOptions.FreezesWhenQuiet), nameof(WorldOptions.Embedding),
    ];

    /// <summary>Returns the smaller variants. None equals <paramref name="workload"/>.</summary>
    public static IEnumerable<Workload> Of(Workload workload) => WorkloadParts.Simpler(() => workload);

    /// <summary>The variants with one step simplified.</summary>
    internal static IEnumerable<Workload> SimplerStep(Workload workload, int client, int place)
    {
        var steps = workload.Clients[client].Steps;
        return Simpler(steps[place]).Select(
            simpler => WithSteps(workload, client, [.. steps.Take(place), simpler, .. steps.Skip(place + 1)]));
    }

    /// <summary>The variants in which a client sleeps instead of taking a run of steps, longest runs first.</summary>
    /// <remarks>
    /// A client that thinks may take steps only to reach the time of a fault. Removing these steps would move the later
    /// steps away from that fault. The callers of an embedded store don't sleep.
    /// </remarks>
    internal static IEnumerable<Workload> WithSleep(Workload workload, int client)
    {
        var (world, steps) = (workload.World, workload.Clients[client].Steps);
        if (world.ThinksMs == 0 || world.Embedding != Embedding.None)
        {
            yield break;
        }

        for (var length = steps.Count - 1; length >= 2; length = (length + 1) / 2)
        {
            // The last step stays, because nothing would follow the sleep.
            for (var start = 0; start + length < steps.Count; start++)
            {
                var idleMs = steps.Skip(start).Take(length).Sum(world.IdleMsOf);
                var sleep = new SleepStep((int)(idleMs - world.ThinksMs));
                yield return WithSteps(workload, client, [.. steps.Take(start), sleep, .. steps.Skip(start + length)]);
            }
        }
    }

    /// <summary>The variants with one fault simplified.</summary>
    internal static IEnumerable<Workload> SimplerFault(Workload workload, int fault) =>
        Simpler(workload.Faults[fault]).Select(simpler => WithFault(workload, fault, simpler));

    /// <summary>The same options with fewer members, fewest first.</summary>
    internal static IEnumerable<WorldOptions> SmallerClusters(WorldOptions world) =>
        ((int[])[1, 3]).Where(members => members < world.Members).Select(members => world with { Members = members });

    /// <summary>The list without some run of items: all, halves, quarters, and so on down to single items.</summary>
    internal static IEnumerable<T[]> Without<T>(IReadOnlyList<T> items)
    {
        for (var length = items.Count; length >= 1; length /= 2)
        {
            for (var start = 0; start < items.Count; start += length)
            {
                yield return [.. items.Take(start), .. items.Skip(start + length)];
            }
        }
    }

    /// <summary>The names of the options that differ from their defaults and may be reset.</summary>
    internal static IEnumerable<string> Resettable(WorldOptions world) => RecordDefaults.Changed(world).Except(Fixed);

    /// <summary>The simpler variants of a step: with an optional property reset, or with simpler arguments.</summary>
    internal static IEnumerable<ScriptStep> Simpler(ScriptStep step)
    {
        IEnumerable<ScriptStep> candidates = step switch
        {
            PutStep put => [put with { PrevKv = false }, put with { Key = 0 }],
            DeleteStep delete =>
                [new PutStep(delete.Key, false), delete with { Count = 1 }, delete with { PrevKv = false }],
            GetStep get => [get with { Count = 1 }, get with { Back = 0 }, get with { Limit = 0 }],
            TxnStep txn =>
            [
                txn with { Condition = TxnCondition.None },
                txn with { Reads = false },
                .. Without(txn.Compares).Skip(1).Select(compares => txn with { Compares = compares }),
                .. Without(txn.Then).Skip(1).Select(then => txn with { Then = then }),
                .. Without(txn.Else).Skip(1).Select(otherwise => txn with { Else = otherwise }),
                .. Without(txn.Puts).Select(puts => txn with { Puts = puts }),
                .. Without(txn.Deletes).Select(deletes => txn with { Deletes = deletes }),
            ],
            WatchStep watch => [watch with { Count = 1 }, watch with { Back = 0 }],
            StreamStep stream =>
            [
                .. stream.Watches.Take(1),
                .. Without(stream.Watches).Skip(1).Select(left => stream with { Watches = left }),
            ],
            HashStep hash => [hash with { Back = 0 }, hash with { Member = 0 }],
            AlarmStep alarm => [alarm with { IsCorrupt = false }, alarm with { Member = 0 }],
            CompactStep compact => [compact with { Back = 0 }],
            PauseStep { Steps: > 1 } pause => [pause with { Steps = pause.Steps / 2 }],
            _ => [],
        };
        return RecordDefaults.Resets(step).Concat(candidates.Where(candidate => !candidate.Equals(step)));
    }

    private static IEnumerable<FaultStep> Simpler(FaultStep fault)
    {
        var needsPoint = fault.Kind.Scope() == FaultScope.InjectionPoint;
        FaultStep[] candidates =
        [
            fault with { Kind = FaultKind.Reset, Client = Math.Max(0, fault.Client), LastsMs = 5, Overlaps = false },
            .. RecordDefaults.Resets(fault).Where(simpler => simpler.At == fault.At || !needsPoint),
            fault with { After = 0 },
            fault with { After = fault.After / 2 },
            fault with { After = Math.Max(0, fault.After - 1) },
        ];
        return candidates.Where(candidate => candidate != fault);
    }

    private static Workload WithSteps(Workload workload, int client, IReadOnlyList<ScriptStep> steps) =>
        workload with { Clients = [.. workload.Clients.Select((c, i) => i == client ? new ClientScript(steps) : c)] };

    private static Workload WithFault(Workload workload, int fault, FaultStep replacement) =>
        workload with { Faults = [.. workload.Faults.Select((f, i) => i == fault ? replacement : f)] };
}
