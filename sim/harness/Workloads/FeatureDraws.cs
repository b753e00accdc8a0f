namespace Vigil.Sim.Harness;

/// <summary>Draws the features of a workload that need related options, steps and faults.</summary>
/// <param name="random">Makes the choices.</param>
/// <param name="profile">Has the chance of each feature.</param>
/// <param name="plain">The workload without these features.</param>
internal sealed class FeatureDraws(WorkloadRandom random, WorkloadProfile profile, Workload plain)
{
    /// <summary>The bytes of log after which values are flushed, where files matter.</summary>
    private const int SnapshotSoon = 300;

    /// <summary>The duration of a fault that no client should notice.</summary>
    private const int ShortMs = 500;

    private static readonly long[] Starts = [0, 0, 0, 0, 0, 0, 0, 1, long.MaxValue];
    private static readonly int[] Paddings = [0, 300, 1_500];
    private static readonly int[] Sleeps = [300, 1_500, 2_500];
    private static readonly int[] Waits = [0, 500, 2_500, 8_000];

    private readonly StepDraws _steps = new(random, profile, plain.World);
    private readonly List<List<ScriptStep>> _scripts = [.. plain.Clients.Select(static one => one.Steps.ToList())];
    private WorldOptions _world = plain.World;
    private List<FaultStep> _faults = [.. plain.Faults];

    private int Members => _world.Members;

    private bool MayChangeMembers =>
        profile.Faults.StepsMax > 0 && profile.Faults.Kinds.Contains(FaultKind.MemberChange);

    /// <summary>Returns the workload with its features.</summary>
    /// <param name="mayFragment">Whether to draw the size of fragments, if the workload has streams.</param>
    public Workload Draw(bool mayFragment = false)
    {
        var hasStreams = _scripts.Exists(static script => script.OfType<StreamStep>().Any());
        if (mayFragment && hasStreams && random.Chance("fragments", 50))
        {
            Fragment();
        }

        DrawRequests();
        DrawOptions();
        if (Members > 0 && MayChangeMembers)
        {
            DrawOperations();
        }

        Insert(Feature.StreamedReads, "streams", (1, 6), () =>
            [new GetStep(0, _world.Keys, 0, random.Below("limit", 3)) { IsStreamed = true }]);
        if (Members > 0 && _faults is [var first, ..] && Has(Feature.ShortFault))
        {
            _faults = [first with { LastsMs = Math.Min(first.LastsMs, ShortMs) }];
        }

        ScriptStep[] steps = [.. _scripts.SelectMany(one => one).Where(one => one is not (SleepStep or PauseStep))];
        _faults.AddRange(
            profile.Faults.DrawAtPoints(random, profile.PercentOf(Feature.Points), _scripts.Count, Members, Request));
        return new Workload(_world, [.. _scripts.Select(static one => new ClientScript(one))], _faults);

        // Mostly a copy, so that it is about the same keys and leases as the scripts.
        ScriptStep? Request(WorkloadRandom its) => its.Below("request", 4) switch
        {
            0 => null,
            1 or 2 when steps.Length > 0 => its.OneOf("copy", steps),
            _ => new StepDraws(its, profile, _world).Next(),
        };
    }

    private void Fragment()
    {
        _world = _world with { FragmentBytes = random.OneOf("fragment bytes", [60, 1, 200]) };
        for (var client = 0; client < _scripts.Count; client++)
        {
            _scripts[client] = _scripts[client].ConvertAll(static step => step switch
            {
                StreamStep stream => stream with { Fragments = true },
                WatchStep watch => watch with { Fragments = true },
                _ => step,
            });
        }
    }

    /// <summary>Draws the features that any server has.</summary>
    private void DrawRequests()
    {
        if (Has(Feature.Quota))
        {
            _world = _world with { QuotaBytes = random.OneOf("quota bytes", [1_200, 2_500, 6_000]) };
            Insert(random.Between("alarms", 2, 6), QuotaSteps);
        }

        Insert(Feature.Hashes, "hash steps", (1, 4), () => [new HashStep(AnyMember(), random.Below("back", 6))]);
        if (Has(Feature.AutoCompaction))
        {
            // Without think time, the script is over before the compaction policy runs.
            _world = _world with { ThinksMs = Math.Max(_world.ThinksMs, random.OneOf("thinks", [300, 1_000])) };
            _world = random.Chance("by revision", 50)
                ? _world with { KeepsMs = 0, KeepsRevisions = random.OneOf("revisions", [1, 3, 8]) }
                : _world with { KeepsMs = random.OneOf("period", [5_000, 12_000]) };
        }

        Insert(Feature.ReusedLeases, "lives", (1, 2), ReusedLease);
        Insert(Feature.ReusedWatches, "reused watches", (1, 1), () => [ReusedWatches(_steps.Stream())]);
        Insert(Feature.Txns, "transactions", (1, 8), () => [_steps.AnyTxn()]);
        Insert(Feature.Status, "look steps", (1, 5), () =>
            [new StatusStep((StatusKind)random.Below("look", 6), AnyMember()) { Lease = random.Below("lease", 3) }]);
    }

    /// <summary>Draws how members and clients behave.</summary>
    private void DrawOptions()
    {
        if (_world is { Members: >= 3, KnowsOneMember: false } && Has(Feature.Losses))
        {
            _world = _world with
            {
                Loss = (MemberLoss)random.Between("loss", 1, 6),
                LosesLeader = random.Chance("leader", 70),
                Mistake = Has(Feature.Mistakes) ? (OperatorMistake)random.Between("mistake", 1, 3) : default,
            };
        }

        var changes = Members > 1 && MayChangeMembers && Has(Feature.MemberChanges);
        for (var left = changes ? random.Between("changes", 1, 2) : 0; left > 0; left--)
        {
            var place = random.Below("place", _faults.Count + 1);
            var kind = random.Chance("returns", 50) ? FaultKind.MemberReturn : FaultKind.ChangeBesideMove;
            _faults.Insert(place, Fault(kind, 500, firstMember: 0));
        }

        _world = _world with
        {
            GivesUpAfter = Has(Feature.Cancellations) ? random.Between("gives up after", 1, 12) : 0,
            ProbesClient = Has(Feature.Probes),
            UsesGateway = Has(Feature.Gateway),
            Tuning = Enum.GetValues<Tuning>().Skip(1)
                .Where(one => random.Chance($"{one}", profile.PercentOf(Feature.Tunings)))
                .Aggregate(Tuning.None, static (all, one) => all | one),
        };
        if (Members > 1 && Has(Feature.Checkpoints))
        {
            _world = _world with { CheckpointsAllLeases = true, HasOlderMember = random.Chance("older member", 40) };
            Insert(1, LeaseAcrossLeaders);
        }
    }

    /// <summary>Draws what happens to a member's directory and memory.</summary>
    private void DrawOperations()
    {
        var before = _faults.Count;
        if (Has(Feature.Stops))
        {
            Add(Fault(FaultKind.Stop, 3_000));
        }

        if (Members > 1 && Has(Feature.LostDirectories))
        {
            // One member misses writes, and then the leader is away too.
            Add(
                Fault(FaultKind.Restart, 6_000) with { WaitsMs = 4_000, Overlaps = true },
                Fault(FaultKind.Restart, 20_000) with { Member = FaultStep.Leader, WaitsMs = 2_500, Overlaps = true },
                Fault(FaultKind.LostDirectory, 20_000) with { WaitsMs = 0 });
        }

        if (_world is { Members: > 1, KnowsOneMember: false } && Has(Feature.ForcedClusters))
        {
            var isMistake = random.Chance("by mistake", 50);
            Add(Fault(isMistake ? FaultKind.MistakenForce : FaultKind.ForcedCluster, 0));

            // The probes count on the founders.
            _world = _world with { ProbesClient = _world.ProbesClient && isMistake };
        }

        if (Has(Feature.LowMemory))
        {
            Add(Fault(FaultKind.LowMemory, 20_000));
            _world = _world with { SnapshotAfterBytes = SnapshotSoon };
        }

        // Faults end with the scripts.
        Insert(_faults.Count == before ? 0 : 6, () => [Put(), new SleepStep(random.OneOf("sleep", Waits))]);
        if (Has(Feature.Defragmentations))
        {
            _world = _world with { SnapshotAfterBytes = SnapshotSoon };
            Insert(1, () =>
            [
                .. WorkloadRandom.Times(8, Put),
                new CompactStep(0),
                new StatusStep(StatusKind.Room, random.Below("member", Members)),
            ]);
        }

        PutStep Put() => new(_steps.Key(), PrevKv: true);

        void Add(params FaultStep[] steps) =>
            _faults.InsertRange(random.Below("place", Math.Min(2, _faults.Count + 1)), steps);
    }

    private bool Has(Feature feature) => random.Has(feature, profile);

    private int AnyMember() => random.Below("member", 1 + Members);

    private FaultStep Fault(FaultKind kind, int lastsMs, int firstMember = FaultStep.Leader) =>
        new(kind, random.Below("which", 2), random.Below("after", 100), lastsMs)
        {
            Member = random.Between("member", firstMember, Members - 1),
            WaitsMs = random.OneOf("waits", Waits),
            Overlaps = random.Chance("overlaps", 50),
        };

    /// <summary>Inserts some sequences of steps if the workload has a feature.</summary>
    private void Insert(Feature feature, string site, (int Min, int Max) times, Func<IEnumerable<ScriptStep>> draw) =>
        Insert(Has(feature) ? random.Between(site, times.Min, times.Max) : 0, draw);

    /// <summary>Inserts sequences of steps, each at a random position of a random script.</summary>
    private void Insert(int times, Func<IEnumerable<ScriptStep>> draw)
    {
        for (; times > 0; times--)
        {
            var steps = draw();
            var script = random.OneOf("client", _scripts);
            script.InsertRange(random.Below("place", script.Count + 1), steps);
        }
    }

    private StreamStep ReusedWatches(StreamStep stream) => stream with
    {
        Watches = [.. stream.Watches.Select(one => one with { Exact = random.OneOf("exact start", Starts) })],
        ChoosesIds = random.Chance("ids", 75),
        CancelsAfter = random.Between("cancels after", 1, 4),
        Recreates = random.Between("recreates", 1, 3),
    };

    private ScriptStep[] QuotaSteps()
    {
        var put = new PutStep(_steps.Key(), false);
        var member = random.Below("member", Members + 2);
        var isCorrupt = random.Chance("corrupt", 15);
        var (list, disarmAll) = (new AlarmStep(AlarmAct.List, 0, false), new AlarmStep(AlarmAct.DisarmAll, 0, false));
        return random.Below("quota step", 8) switch
        {
            0 or 1 => [put with { Padding = random.OneOf("padding", Paddings) }],
            2 => [new TxnStep(put.Key, (TxnCondition)random.Between("compare", 1, 3), _steps.Keys("puts"), [], false)
            {
                Otherwise = _steps.Keys("otherwise"),
                OtherwisePadding = random.OneOf("padding", Paddings),
            }],
            3 => [new AlarmStep(AlarmAct.Raise, member, isCorrupt), put],
            4 => [new AlarmStep(AlarmAct.Disarm, member, isCorrupt), put],
            5 => [disarmAll, put],
            6 => [new DeleteStep(0, _world.Keys, false), new CompactStep(0), disarmAll, put, list],
            _ => [new AlarmStep(AlarmAct.List, 0, isCorrupt)],
        };
    }

    /// <summary>A lease that is renewed between changes of the leader, and read just before it may end.</summary>
    private List<ScriptStep> LeaseAcrossLeaders()
    {
        var key = _steps.Key();
        List<ScriptStep> life = [new GrantStep(10), new PutStep(key, false) { Lease = 1 }];
        for (var left = random.Between("leaders", 1, 3); left > 0; left--)
        {
            var sleep = new SleepStep(random.OneOf("sleep", Sleeps) + random.OneOf("sleep", Sleeps));
            life.AddRange(sleep, new KeepAliveStep(1), new MoveLeaderStep(random.Below("to", Members)));
        }

        return [.. life, new SleepStep(8_500), new GetStep(key, 1, 0, 0)];
    }

    /// <summary>A lease that ends, followed by a new one with the same ID.</summary>
    private List<ScriptStep> ReusedLease()
    {
        List<ScriptStep> lives = [Grant(), Put(), Sleep()];
        lives.AddRange(random.Chance("revoked", 70) ? [new RevokeStep(1)] : []);
        lives.AddRange(Grant() with { Again = 1 }, Put(), Sleep());
        if (random.Chance("renewed", 50))
        {
            var lease = random.Between("lease", 1, 2);
            ScriptStep renewal = random.Chance("kept", 50)
                ? new KeepStep(lease, random.OneOf("keep", [700, 4_000, 12_000]))
                : new KeepAliveStep(lease);
            lives.AddRange(renewal, Sleep());
        }

        return [.. lives, new GetStep(0, _world.Keys, 0, 0)];

        GrantStep Grant() => new(random.OneOf("life time", [2, 3, 10]));
        PutStep Put() => new(_steps.Key(), false) { Lease = 1 };
        SleepStep Sleep() => new(random.OneOf("sleep", Sleeps));
    }
}
