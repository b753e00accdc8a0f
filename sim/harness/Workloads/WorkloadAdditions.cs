using Vigil.Sim.Engine.Choices;
using Vigil.Sim.Harness.Workloads.Faults;

namespace Vigil.Sim.Harness.Workloads;

/// <summary>Adds rarer features to some of the drawn workloads, each as a short sequence of related steps.</summary>
/// <remarks>Additions are drawn separately, so that workloads without them stay the same.</remarks>
internal static class WorkloadAdditions
{
    /// <summary>The bytes of log after which values are flushed, where files matter.</summary>
    private const int SnapshotSoon = 300;

    /// <summary>The duration of a fault that no client should notice.</summary>
    private const int ShortMs = 500;

    private static readonly long[] Starts = [0, 0, 0, 0, 0, 0, 0, 1, long.MaxValue];
    private static readonly long[] Quotas = [1_200, 2_500, 6_000];
    private static readonly int[] Paddings = [0, 300, 1_500];
    private static readonly int[] Periods = [5_000, 12_000];
    private static readonly int[] Retentions = [1, 3, 8];
    private static readonly int[] Thinks = [300, 1_000];
    private static readonly int[] LifeTimes = [2, 3, 10];
    private static readonly int[] Keeps = [700, 4_000, 12_000];
    private static readonly int[] Sleeps = [300, 1_500, 2_500];
    private static readonly int[] Waits = [0, 500, 2_500, 8_000];

    /// <summary>Returns the workload with the additions drawn for it.</summary>
    public static Workload Add(ChoiceStream choices, WorkloadScope scope, Workload drawn)
    {
        var draw = new WorkloadRandom(choices, ChoiceKind.Addition);
        var (added, world) = (scope.Added, drawn.World);
        List<List<ScriptStep>> scripts = [.. drawn.Clients.Select(client => client.Steps.ToList())];
        List<FaultStep> faults = [.. drawn.Faults];
        if (draw.Chance("quota", added.Quota))
        {
            world = world with { QuotaBytes = draw.OneOf("quota bytes", Quotas) };
            Times(2 + draw.Below("alarms", 5), () => Insert(draw, scripts, DrawQuota(draw, world)));
        }

        if (draw.Chance("hashes", added.Hashes))
        {
            Times(1 + draw.Below("hash steps", 4), () => Insert(
                draw, scripts, [new HashStep(draw.Below("member", 1 + world.Members), draw.Below("back", 6))]));
        }

        if (draw.Chance("keeps", added.AutoCompaction))
        {
            world = Keep(draw, world);
        }

        if (draw.Chance("leases", added.Leases))
        {
            Times(1 + draw.Below("lives", 2), () => Insert(draw, scripts, DrawReusedLease(draw, world)));
        }

        if (draw.Chance("watches", added.Watches))
        {
            var stream = WorkloadGenerator.DrawStream(draw, world);
            Insert(draw, scripts, [stream with
            {
                Watches = [.. stream.Watches.Select(one => one with { Exact = draw.OneOf("exact start", Starts) })],
                ChoosesIds = draw.Chance("ids", 75),
                CancelsAfter = 1 + draw.Below("cancels after", 4),
                Recreates = 1 + draw.Below("recreates", 3),
            }]);
        }

        if (draw.Chance("txns", added.Txns))
        {
            Times(1 + draw.Below("transactions", 8), () => Insert(draw, scripts, [TxnAdditions.Draw(draw, world)]));
        }

        if (draw.Chance("looks", added.Status))
        {
            Times(1 + draw.Below("look steps", 5), () => Insert(
                draw,
                scripts,
                [new StatusStep((StatusKind)draw.Below("look", 6), draw.Below("member", 1 + world.Members))
                {
                    Lease = draw.Below("lease", 3),
                }]));
        }

        if (world is { Members: >= 3, KnowsOneMember: false } && draw.Chance("losses", added.Losses))
        {
            world = world with
            {
                Loss = (MemberLoss)(1 + draw.Below("loss", 6)),
                LosesLeader = draw.Chance("leader", 70),
            };
        }

        var mayChange = scope.Faults.StepsMax > 0 && scope.Faults.Kinds.Contains(FaultKind.MemberChange);
        if (world.Members > 1 && mayChange && draw.Chance("members", added.Members))
        {
            Times(1 + draw.Below("changes", 2), () => faults.Insert(
                draw.Below("place", faults.Count + 1), DrawChange(draw, world)));
        }

        if (draw.Chance("given up", added.Cancellations))
        {
            world = world with { GivesUpAfter = 1 + draw.Below("gives up after", 12) };
        }

        world = world with { ProbesClient = draw.Chance("probes", added.Probes) };
        if (world.Loss != MemberLoss.None && draw.Chance("mistakes", added.Mistakes))
        {
            world = world with { Mistake = (OperatorMistake)(1 + draw.Below("mistake", 3)) };
        }

        world = world with { UsesGateway = draw.Chance("gateway", added.Gateway) };
        if (world.Members > 1 && draw.Chance("checkpoints", added.Checkpoints))
        {
            world = world with { CheckpointsAllLeases = true, HasOlderMember = draw.Chance("older member", 40) };
            Insert(draw, scripts, DrawLeaseAcrossLeaders(draw, world));
        }

        if (world.Members > 0 && mayChange)
        {
            world = AddOperations(draw, added, world, scripts, faults);
        }

        foreach (var tuning in Enum.GetValues<Tuning>().Skip(1).Where(one => draw.Chance($"{one}", added.Tunings)))
        {
            world = world with { Tuning = world.Tuning | tuning };
        }

        if (draw.Chance("streamed reads", added.StreamedReads))
        {
            Times(1 + draw.Below("streams", 6), () => Insert(
                draw, scripts, [new GetStep(0, world.Keys, 0, draw.Below("limit", 3)) { IsStreamed = true }]));
        }

        if (world.Members > 0 && faults.Count > 0 && draw.Chance("one short fault", added.ShortFaults))
        {
            faults = [faults[0] with { LastsMs = Math.Min(faults[0].LastsMs, ShortMs) }];
        }

        ScriptStep[] steps =
            [.. scripts.SelectMany(static one => one).Where(static one => one is not (SleepStep or PauseStep))];
        faults.AddRange(PointFaults.Draw(draw, added.Points, scope.Faults, scripts.Count, world.Members, DrawRequest));
        return new Workload(world, [.. scripts.Select(static one => new ClientScript(one))], faults);

        // Mostly a copy, so that it is about the same keys and leases as the scripts.
        ScriptStep? DrawRequest(WorkloadRandom its) => its.Below("request", 4) switch
        {
            0 => null,
            1 or 2 when steps.Length > 0 => its.OneOf("copy", steps),
            _ => WorkloadGenerator.DrawStep(its, world),
        };
    }

    /// <summary>Adds what happens to a member's directory and memory.</summary>
    private static WorldOptions AddOperations(
        WorkloadRandom draw,
        AdditionShares added,
        WorldOptions world,
        List<List<ScriptStep>> scripts,
        List<FaultStep> faults)
    {
        var before = faults.Count;
        if (draw.Chance("stops", added.Stops))
        {
            Add(Draw(FaultKind.Stop, 3_000));
        }

        if (world.Members > 1 && draw.Chance("lost directory", added.LostDirectories))
        {
            // One member misses writes, and then the leader is away too.
            Add(
                Draw(FaultKind.Restart, 6_000) with { WaitsMs = 4_000, Overlaps = true },
                Draw(FaultKind.Restart, 20_000) with { Member = FaultStep.Leader, WaitsMs = 2_500, Overlaps = true },
                Draw(FaultKind.LostDirectory, 20_000) with { WaitsMs = 0 });
        }

        if (world is { Members: > 1, KnowsOneMember: false } && draw.Chance("forced", added.ForcedClusters))
        {
            var isMistake = draw.Chance("by mistake", 50);
            Add(Draw(isMistake ? FaultKind.MistakenForce : FaultKind.ForcedCluster, 0));

            // The probes count on the founders.
            world = world with { ProbesClient = world.ProbesClient && isMistake };
        }

        if (draw.Chance("low memory", added.LowMemory))
        {
            Add(Draw(FaultKind.LowMemory, 20_000));
            world = world with { SnapshotAfterBytes = SnapshotSoon };
        }

        if (faults.Count != before)
        {
            // Faults end with the scripts.
            Times(6, () => Insert(draw, scripts, [DrawPut(), new SleepStep(draw.OneOf("sleep", Waits))]));
        }

        if (draw.Chance("defragments", added.Defragmentations))
        {
            world = world with { SnapshotAfterBytes = SnapshotSoon };
            Insert(draw, scripts, [
                .. Enumerable.Range(0, 8).Select(_ => DrawPut()),
                new CompactStep(0),
                new StatusStep(StatusKind.Room, draw.Below("member", world.Members))]);
        }

        return world;

        PutStep DrawPut() => new(draw.Below("key", world.Keys), PrevKv: true);

        void Add(params FaultStep[] steps) =>
            faults.InsertRange(draw.Below("place", Math.Min(2, faults.Count + 1)), steps);

        FaultStep Draw(FaultKind kind, int lastsMs) =>
            new(kind, draw.Below("which", 2), draw.Below("after", 100), lastsMs)
            {
                Member = draw.Below("member", 1 + world.Members) - 1,
                WaitsMs = draw.OneOf("waits", Waits),
                Overlaps = draw.Chance("overlaps", 50),
            };
    }

    private static void Times(int times, Action add)
    {
        for (; times > 0; times--)
        {
            add();
        }
    }

    /// <summary>Inserts steps in order at random positions of a script.</summary>
    private static void Insert(WorkloadRandom draw, List<List<ScriptStep>> scripts, IEnumerable<ScriptStep> steps)
    {
        var script = scripts[draw.Below("client", scripts.Count)];
        script.InsertRange(draw.Below("place", script.Count + 1), steps);
    }

    private static WorldOptions Keep(WorkloadRandom draw, WorldOptions world)
    {
        // Add think time between the steps; otherwise the script is over before the compaction policy runs.
        var slow = world with { ThinksMs = Math.Max(world.ThinksMs, draw.OneOf("thinks", Thinks)) };
        return draw.Chance("by revision", 50)
            ? slow with { KeepsMs = 0, KeepsRevisions = draw.OneOf("revisions", Retentions) }
            : slow with { KeepsMs = draw.OneOf("period", Periods) };
    }

    private static ScriptStep[] DrawQuota(WorkloadRandom draw, WorldOptions world)
    {
        var key = draw.Below("key", world.Keys);
        var member = draw.Below("member", world.Members + 2);
        var isCorrupt = draw.Chance("corrupt", 15);
        return draw.Below("quota step", 8) switch
        {
            0 or 1 => [new PutStep(key, false) { Padding = draw.OneOf("padding", Paddings) }],
            2 => [new TxnStep(
                key, (TxnCondition)(1 + draw.Below("compare", 3)), draw.Some("puts", world.Keys), [], false)
            {
                Otherwise = draw.Some("otherwise", world.Keys),
                OtherwisePadding = draw.OneOf("padding", Paddings),
            }],
            3 => [new AlarmStep(AlarmAct.Raise, member, isCorrupt), new PutStep(key, false)],
            4 => [new AlarmStep(AlarmAct.Disarm, member, isCorrupt), new PutStep(key, false)],
            5 => [new AlarmStep(AlarmAct.DisarmAll, 0, false), new PutStep(key, false)],
            6 =>
            [
                new DeleteStep(0, world.Keys, false),
                new CompactStep(0),
                new AlarmStep(AlarmAct.DisarmAll, 0, false),
                new PutStep(key, false),
                new AlarmStep(AlarmAct.List, 0, false),
            ],
            _ => [new AlarmStep(AlarmAct.List, 0, isCorrupt)],
        };
    }

    /// <summary>A lease that is renewed between changes of the leader, and read just before it may end.</summary>
    private static List<ScriptStep> DrawLeaseAcrossLeaders(WorkloadRandom draw, WorldOptions world)
    {
        var key = draw.Below("key", world.Keys);
        List<ScriptStep> life = [new GrantStep(10), new PutStep(key, false) { Lease = 1 }];
        Times(1 + draw.Below("leaders", 3), () => life.AddRange(
        [
            new SleepStep(draw.OneOf("sleep", Sleeps) + draw.OneOf("sleep", Sleeps)),
            new KeepAliveStep(1),
            new MoveLeaderStep(draw.Below("to", world.Members)),
        ]));
        return [.. life, new SleepStep(8_500), new GetStep(key, 1, 0, 0)];
    }

    /// <summary>A lease that ends, followed by a new one with the same ID.</summary>
    private static List<ScriptStep> DrawReusedLease(WorkloadRandom draw, WorldOptions world)
    {
        var key = draw.Below("key", world.Keys);
        var lives = new List<ScriptStep>
        {
            new GrantStep(draw.OneOf("life time", LifeTimes)),
            new PutStep(key, false) { Lease = 1 },
            new SleepStep(draw.OneOf("sleep", Sleeps)),
        };
        if (draw.Chance("revoked", 70))
        {
            lives.Add(new RevokeStep(1));
        }

        lives.Add(new GrantStep(draw.OneOf("life time", LifeTimes)) { Again = 1 });
        lives.Add(new PutStep(draw.Below("key", world.Keys), false) { Lease = 1 });
        lives.Add(new SleepStep(draw.OneOf("sleep", Sleeps)));
        if (draw.Chance("renewed", 50))
        {
            var lease = 1 + draw.Below("lease", 2);
            lives.Add(
                draw.Chance("kept", 50) ? new KeepStep(lease, draw.OneOf("keep", Keeps)) : new KeepAliveStep(lease));
            lives.Add(new SleepStep(draw.OneOf("sleep", Sleeps)));
        }

        lives.Add(new GetStep(0, world.Keys, 0, 0));
        return lives;
    }

    private static FaultStep DrawChange(WorkloadRandom draw, WorldOptions world) => new(
        draw.Chance("returns", 50) ? FaultKind.MemberReturn : FaultKind.ChangeBesideMove,
        draw.Below("which", 2),
        draw.Below("after", 100),
        LastsMs: 500)
    {
        Member = draw.Below("member", world.Members),
        WaitsMs = draw.OneOf("waits", Waits),
        Overlaps = draw.Chance("overlaps", 50),
    };
}
