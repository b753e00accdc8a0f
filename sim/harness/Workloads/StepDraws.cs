using Vigil.Model;

namespace Vigil.Sim.Harness;

/// <summary>Draws the steps of a workload's scripts.</summary>
internal sealed class StepDraws(WorkloadRandom random, WorkloadProfile profile, WorldOptions world)
{
    /// <summary>The number of kinds of a transaction's operations that write; they come first.</summary>
    private const int Writes = 3;

    private static readonly long[] OddLifeTimes = [-1, 0, 1, long.MinValue, 9_000_000_001, long.MaxValue];
    private static readonly long[] OddNumbers =
        [-1, int.MinValue, long.MinValue, (1L << 31) + 5, (1L << 53) + 1, long.MaxValue];

    private static readonly WeightedStep Watches =
        new(3, (draw, key, count) => draw.Random.Chance("stream", 25) ? draw.Stream() : draw.Watch(key, count));

    private static readonly WeightedStep Compactions = new(2, (draw, _, _) => draw.Compaction());
    private static readonly WeightedStep Leases = new(3, (draw, _, _) => draw.LeaseStep());

    /// <summary>Every kind of step, with any options.</summary>
    public static IReadOnlyList<WeightedStep> All { get; } =
    [
        new(7, (draw, key, _) => draw.Put(key)),
        Watches,
        new(2, (draw, key, _) => draw.Txn(key)),
        Compactions,
        new(2, (draw, key, count) => draw.Delete(key, count)),
        new(2, (draw, key, count) => draw.Get(key, count, shapedPercent: 30)),
        new(2, (draw, _, _) => draw.Pause()),
        Leases,
    ];

    /// <summary>Makes the choices.</summary>
    public WorkloadRandom Random => random;

    /// <summary>The kinds of steps that this workload doesn't have.</summary>
    public IReadOnlyList<WeightedStep> Omitted { get; init; } = [];

    /// <summary>The number of keys.</summary>
    public int KeyCount => world.Keys;

    /// <summary>Draws a key.</summary>
    public int Key() => random.Below("key", world.Keys);

    /// <summary>Draws some keys.</summary>
    public List<int> Keys(string site) => random.Some(site, world.Keys);

    /// <summary>Draws a script.</summary>
    public ClientScript Script(ScriptShape shape)
    {
        ScriptStep[] first = shape.First is null ? [] : [shape.First(this, key: 0, count: 1)];
        var count = random.Between("steps", shape.MinSteps, shape.MaxSteps);
        return new ClientScript([.. first, .. Enumerable.Range(0, count).SelectMany(_ => NextSteps())]);
    }

    /// <summary>Draws a step with the profile's weights.</summary>
    public ScriptStep Next()
    {
        var left = random.Below("step", profile.Steps.Sum(static step => step.Weight));
        var kind = profile.Steps.First(step => (left -= step.Weight) < 0);
        var key = Key();
        var count = random.Has(Feature.Ranges, profile) ? Width(key) : 1;
        if (random.Has(Feature.OddKeys, profile))
        {
            (key, count) = (-1 - random.Below("which odd key", EdgeCaseKeys.Count), 1 + random.Below("odd range", 2));
        }

        return (Has(kind) ? kind : profile.Steps[0]).Draw(this, key, count);
    }

    /// <summary>Draws a step of the same kind as another, with any keys and options.</summary>
    public ScriptStep WithAnyOptions(ScriptStep step)
    {
        var key = Key();
        var (first, count) = random.Chance("some keys", 40) ? (key, Width(key)) : (0, world.Keys);
        return step switch
        {
            PutStep => new PutStep(key, random.Chance("prev", 50))
            {
                Padding = random.OneOf("padding", [0, 0, 100]),
                Value = random.Chance("repeated value", 25) ? random.OneOf("value", ["same", ""]) : null,
            },
            DeleteStep => Delete(first, count),
            GetStep when random.Chance("future read", 10) => new GetStep(first, count, Back: -2, Limit: 0),
            GetStep => Get(first, count, shapedPercent: 60) with { Serializable = random.Chance("serializable", 30) },
            TxnStep txn => txn with { Puts = Keys("puts") },
            WatchStep => Watch(first, count) with { Fragments = random.Chance("fragments", 50) },
            _ => step,
        };
    }

    /// <summary>Draws several watches on one stream.</summary>
    public StreamStep Stream() => new(WorkloadRandom.Times(random.Between("watches", 2, 3), () =>
    {
        var key = Key();
        return Watch(key, Width(key));
    }))
    {
        ChoosesIds = random.Chance("ids", 50),
        AsksEvery = random.Below("asks", 3),
        CancelsAfter = random.Chance("cancels", 20) ? 1 + random.Below("cancels after", 6) : 0,
        Pipelines = random.Chance("pipelines", 50),
    };

    /// <summary>Draws a transaction that may compare a key, and then puts and deletes some keys.</summary>
    public TxnStep ConditionalTxn(int key) =>
        new(key, (TxnCondition)random.Below("compare", 4), Keys("puts"), Keys("deletes"), Reads: false);

    /// <summary>Draws a transaction of any kind: range comparisons, range operations and nested ones.</summary>
    public TxnStep AnyTxn() => AnyTxn(depth: 2, onlyReads: random.Chance("only reads", 20));

    private bool Has(WeightedStep kind) => !Omitted.Contains(kind);

    private int Width(int key) => 1 + random.Below("width", world.Keys - key);

    private int Lease(int percent) => Has(Leases) && random.Chance("leased", percent) ? AnyLease() : 0;

    private int AnyLease() => 1 + random.Below("lease", 2);

    /// <summary>Draws a single step, or a sequence that single steps would form too rarely.</summary>
    private List<ScriptStep> NextSteps()
    {
        if (Has(Compactions) && random.Has(Feature.CompactionAtDelete, profile))
        {
            var key = Key();
            var watch = new WatchStep(key, 1, 0) { FromCompacted = true };
            return [new DeleteStep(key, 1, false), new CompactStep(0), watch];
        }

        if (Has(Watches) && Has(Compactions) && random.Has(Feature.WatchBehindCompaction, profile))
        {
            // The range is read first and the watch continues from there; writes may occur between the two.
            var put = new PutStep(Key(), false);
            return [put, new CompactStep(0), new WatchStep(put.Key, 1, 1) { Resync = true }, put, put];
        }

        return Has(Leases) && random.Has(Feature.LeaseLives, profile) ? LeaseLife() : [Next()];
    }

    private PutStep Put(int key) => new(key, random.Chance("prev", 50))
    {
        Lease = Lease(40),
        IgnoreValue = random.Chance("same value", 6),
        IgnoreLease = random.Chance("same lease", 6),
    };

    private DeleteStep Delete(int key, int count) => new(key, count, random.Chance("prev", 50));

    private TxnStep Txn(int key) => ConditionalTxn(key) with
    {
        Reads = random.Chance("reads", 30),
        ReadsBack = random.Chance("reads back", 25) ? random.Below("back", 6) - 1 : 0,
        Lease = Lease(30),
        Nests = random.Chance("nests", 20),
    };

    private CompactStep Compaction() => new(random.Chance("newest", 40) ? 0 : random.Below("back", 6) - 1)
    {
        Exact = random.Chance("odd revision", 3) ? random.OneOf("number", OddNumbers) : 0,
    };

    private ScriptStep Pause() => random.Chance("stop", 25)
        ? new StopWatchStep(random.Below("watch", 3))
        : new PauseStep(1 + random.Below("rest", 12));

    /// <summary>Draws a read; a percentage of them with an order, filters and other options.</summary>
    private GetStep Get(int key, int count, int shapedPercent)
    {
        var get = new GetStep(key, count, random.Below("back", 5), random.Below("limit", 3))
        {
            Serializable = world.Members > 0 && random.Chance("serializable", 30),
        };
        if (!random.Chance("shaped", shapedPercent))
        {
            return get;
        }

        get = get with
        {
            Order = random.Below("order", ReadOrders.All.Count + 1),
            KeysOnly = random.Chance("keys only", 15),
            CountOnly = random.Chance("count only", 10),
            Number = random.OneOf("read number", Enum.GetValues<ReadNumber>()),
        };
        var isExact = random.Chance("exact", 30) || get.Number == ReadNumber.Limit;
        return get with
        {
            IsExact = isExact,
            Value = isExact ? random.OneOf("number", OddNumbers) : random.Below("value", 5),
        };
    }

    private WatchStep Watch(int key, int count)
    {
        var wantsProgress = random.Chance("progress", 30);
        return new WatchStep(key, count, random.Below("start", 9) - 2)
        {
            PrevKv = random.Chance("prev", 50),
            NoPut = random.Chance("noput", 10),
            NoDelete = random.Chance("nodelete", 10),
            FromCompacted = random.Chance("compacted", 20),
            ProgressNotify = wantsProgress,

            // Progress notifications are most interesting while events are still undelivered.
            RestMs = random.Chance("very slow", wantsProgress ? 60 : 15)
                ? random.OneOf("rest ms", [10, 1000, 40_000])
                : 0,
            Pace = random.Chance("slow", 30) ? random.Below("pace", 12) : 0,
            Resync = random.Chance("resync", 25),
            SnapshotFirst = random.Chance("snapshot", 10),
            FromLast = random.Chance("from last", 10),
            AsksEvery = random.Chance("asks", 20) ? 1 + random.Below("asks every", 3) : 0,
            CrashAfter = random.Chance("crash", 20) ? 1 + random.Below("crash after", 6) : 0,
        };
    }

    private ScriptStep LeaseStep() => random.Below("lease step", 7) switch
    {
        < 3 when random.Chance("odd life time", 5) => new GrantStep(random.OneOf("odd seconds", OddLifeTimes)),
        < 3 => new GrantStep(random.OneOf("life time", [2, 3, 10])),
        3 => new RevokeStep(AnyLease()),
        < 6 => new KeepAliveStep(AnyLease()) { Beside = random.Below("beside", 4) },
        _ => new SleepStep(random.OneOf("sleep", [300, 1500, 2500, 9000])),
    };

    /// <summary>Draws lease operations around the time of expiry.</summary>
    private List<ScriptStep> LeaseLife()
    {
        var (key, sleep) = (Key(), new SleepStep(1500));

        // One lease has expired when the other is renewed: each renewal must get its own response.
        var isBesideAnother = random.Chance("beside another", 50);
        List<ScriptStep> life = isBesideAnother ? [new GrantStep(2), new RevokeStep(1)] : [];
        life.AddRange(new GrantStep(2), new PutStep(key, false) { Lease = 1 });
        for (var left = random.Chance("renewed", 50) ? 1 + random.Below("renewals", 4) : 0; left > 0; left--)
        {
            life.AddRange(sleep, new KeepAliveStep(1) { Beside = isBesideAnother ? 2 : 0 });
        }

        if (world.Members > 1 && random.Chance("leader moves", 40))
        {
            // The new leader does not know the remaining TTL.
            life.Add(new MoveLeaderStep(random.Below("to", world.Members)));
        }

        // The revocation that an earlier leader proposed on expiry may reach the new leader only now.
        var isRenewedAgain = world.Members > 1 && random.Chance("renewed again", 40);
        life.AddRange(isRenewedAgain ? [sleep, new KeepAliveStep(1), sleep] : [sleep]);
        return [.. life, new GetStep(key, 1, 0, 0)];
    }

    private TxnStep AnyTxn(int depth, bool onlyReads) => new(
        Key(), TxnCondition.None, [], [], random.Chance("reads", 20))
    {
        Compares = WorkloadRandom.Times(random.Below("compares", 3), Comparison),
        Then = WorkloadRandom.Times(random.Below("then", 4), () => Operation(depth, onlyReads)),
        Else = WorkloadRandom.Times(random.Below("else", 3), () => Operation(depth, onlyReads)),

        // A server accepts at most 128 operations.
        Fill = random.Chance("fill", 5) ? random.OneOf("operations", [127, 128, 129]) : 0,
    };

    private ComparedRange Comparison()
    {
        var (key, count) = AnyRange();
        var (target, result) = ((CompareTarget)random.Below("target", 5), (CompareResult)random.Below("result", 4));
        return new ComparedRange(key, count, target, result, random.Below("number", 4));
    }

    private ScriptStep Operation(int depth, bool onlyReads)
    {
        var (key, count) = AnyRange();
        return random.Between("operation", onlyReads ? Writes : 0, depth > 0 ? 6 : 4) switch
        {
            0 => new PutStep(key, random.Chance("prev", 50)) { Lease = random.Below("lease", 3) },
            1 => new PutStep(key, random.Chance("prev", 50))
            {
                IgnoreValue = random.Chance("ignore value", 50),
                IgnoreLease = random.Chance("ignore lease", 50),
            },
            2 => Delete(key, count),

            // The newest revision is the one before the transaction's own writes.
            3 => new GetStep(key, count, 0, random.Below("limit", 3))
            {
                Number = ReadNumber.Revision,
                Value = random.Below("back", 3),
                CountOnly = random.Chance("count only", 30),
            },
            4 => Get(key, count, shapedPercent: 90),
            _ => AnyTxn(depth - 1, onlyReads),
        };
    }

    private (int Key, int Count) AnyRange() => random.Chance("odd", 10)
        ? (-1 - random.Below("key", EdgeCaseKeys.Count), 1 + random.Below("count", 2))
        : (Key(), 1 + random.Below("count", world.Keys + 1));
}
