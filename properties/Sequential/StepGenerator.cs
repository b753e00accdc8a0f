using Vigil.Model;
using Vigil.Properties.Sequential.Targets;
using Vigil.Sim.Harness;

namespace Vigil.Properties.Sequential;

/// <summary>Generates bursts of writes, and between them a part of each activity that works in steps.</summary>
internal sealed class StepGenerator(WorkloadRandom random, TargetKind target, MaxSizes max)
{
    private const int MaxRounds = 10;

    /// <summary>The number of writes after which a case has only short bursts.</summary>
    private const int MaxWrites = 3_000;

    private const int ShortBurst = 10;

    /// <summary>Somewhat more events than a buffer holds by default.</summary>
    private const int OverfullBuffer = 1_200;

    private static readonly Step.Read ReadAll = new(Reader: 0, Responses: 10_000);

    private static readonly WatchRequest Plain = new(Range: default);

    private readonly KeySpan _allKeys = new(0, max.Keys);

    public Step[] Generate(StepWeights weights)
    {
        (int Weight, Func<Step> Draw)[] kinds =
        [
            (3 * weights.Requests, Send),
            (weights.Requests + weights.Compactions, () => new Step.Get(Keys(), random.Revision())),
            (4, Delete),
            (2, () => new Step.Revoke()),
            (2, () => new Step.Snapshot()),
            (3 * weights.Compactions, Compact),
            (weights.Compactions, Scrub),
            (3 * weights.Watches, Watch),
            (6 * weights.Watches, Read),
            (3 * weights.Watches, () => new Step.RequestProgress(Reader())),
            (weights.Watches, () => new Step.Resume(Reader())),
            (weights.Watches, () => new Step.Cancel(random.Size(max.Watches), random.Below("skips", 3))),
            (target == TargetKind.Client ? 2 * weights.Watches : 0, () => new Step.Disconnect()),
            (2, () => new Step.Restart()),
            (3, () => new Step.Wait(random.Size(700))),
            (target == TargetKind.Core ? 0 : 1, Expire),
            (target == TargetKind.Core ? 0 : weights.Watches, () => new Step.Cache(Keys())),
        ];

        // Each case omits some kinds of steps, so that the other kinds can build up state.
        var enabled = kinds.Where(_ => random.Chance("enabled", 70))
            .SelectMany(kind => Enumerable.Repeat(kind.Draw, kind.Weight))
            .Append(Read)
            .ToList();
        List<Step> steps = random.Chance("watches first", 70) ? [Watch(), ReadAll] : [];
        steps.AddRange(target != TargetKind.Core && random.Chance("cache first", 25) ? [new Step.Cache(_allKeys)] : []);
        steps.AddRange(random.Chance("partial read", 45) ? PartialRead(max.Writes) : []);
        if (random.Chance("fills", 60))
        {
            steps.Add(Fill());
            steps.AddRange(random.Chance("compacts early", 8 * weights.Compactions) ? CompactAndRead() : []);
        }

        for (var rounds = 2 + random.Below("rounds", MaxRounds - 1); rounds > 0; rounds--)
        {
            var writesLeft = MaxWrites - steps.OfType<Step.Write>().Sum(burst => burst.Count);
            var maxCount = Math.Min(max.Writes, Math.Max(writesLeft, ShortBurst));
            steps.AddRange(random.Chance("partial read", 3 * weights.Watches) ? PartialRead(maxCount) : []);
            steps.Add(Write(maxCount));
            for (var left = 1 + random.Below("steps", 5); left > 0; left--)
            {
                steps.Add(MaybeInterrupted(random.OneOf("step", enabled)()));
            }
        }

        // Writes take most of the time, so each case reads its history in several ways, also after a compaction.
        return [.. steps, .. ReadHistory(), .. CompactAndRead()];
    }

    /// <summary>Generates writes that wake many waiting readers, before and after some readers leave.</summary>
    public Step[] GenerateFanOut() =>
    [
        Watch() with { Keys = _allKeys, Shift = 0, From = null }, ReadAll, Write(max.Writes), ReadAll,
        new Step.Cancel(random.Size(max.Watches), random.Below("skips", 3)), Write(max.Writes),
    ];

    private Step[] CompactAndRead() => [Compact(), Scrub(), Write(ShortBurst), .. ReadHistory()];

    /// <summary>Writes enough keys or versions that the later steps work on a large store.</summary>
    private Step.Write Fill() =>
        Write(max.Writes) with { Count = max.Writes - random.Below("less", 1 + (max.Writes / 2)), Keys = _allKeys };

    /// <summary>Writes to buffers that are partly read. A pending progress request ends a response early.</summary>
    private Step[] PartialRead(int maxCount)
    {
        var burst = new Step.Write(1 + random.Below("count", Math.Min(maxCount, OverfullBuffer)), _allKeys);
        var shortBurst = burst with { Count = random.Size(Math.Min(burst.Count, 100)) };
        return
        [
            Watch() with { Count = 1, Keys = _allKeys, From = null }, ReadAll,
            shortBurst, new Step.RequestProgress(0), shortBurst, new Step.Read(0, random.Size(3)), burst,
        ];
    }

    /// <summary>The store reads the history of one key, of a narrow range and of all keys in different ways.</summary>
    private Step[] ReadHistory()
    {
        var watch = Watch() with { Count = 1, Keys = _allKeys, From = new RelativeRevision(0, 0) };
        return
        [
            watch with { Keys = new KeySpan(0, 1) },
            watch with { Keys = new KeySpan(0, 2 + (max.Keys / 8)) },
            watch,
            new Step.Watch(Count: 1, _allKeys, Plain with { SnapshotFirst = true }),
            MaybeInterrupted(Send()),
            ReadAll,
        ];
    }

    private Step MaybeInterrupted(Step step)
    {
        var readsOutsideLock = step is Step.Get or Step.Send or Step.Delete or Step.Snapshot or Step.Read;
        if (target != TargetKind.Core || !readsOutsideLock || !random.Chance("interrupted", 40))
        {
            return step;
        }

        Step[] others = [Write(Math.Min(max.Writes, 30)) with { ReadsEvery = 0 }, Delete(), Compact(), Scrub()];
        var chosen = others.Where(other => random.Chance("interrupts", other is Step.Delete ? 25 : 75));
        return new Step.Interrupt(step, Every: random.Size(3), Times: 1 + random.Below("times", 8), [.. chosen]);
    }

    private Step.Write Write(int maxCount) => new(random.Size(maxCount), Keys())
    {
        Skips = random.OneOf("skips", [0, 0, -2, 1, 36, 1_008]),
        ValueBytes = random.OneOf("value", [0, random.Size(max.ValueBytes), 1 + random.Below("bytes", max.ValueBytes)]),
        TxnSize = random.OptionalSize(Math.Min(TxnRequest.MaxOperations, 1_000_000 / (max.ValueBytes + 4_096))) ?? 0,
        DeletesEvery = random.OptionalSize(10) ?? 0,
        ReadsEvery = random.OptionalSize(maxCount, percent: 15) ?? 0,
        HasLease = random.Chance("lease", 20),
    };

    private Step.Watch Watch()
    {
        var snapshotFirst = random.Chance("snapshot", 15);
        var isPlain = random.Chance("plain", 25);
        var options = isPlain ? Plain : Plain with
        {
            PrevKv = random.Chance("previous", 50),
            NoPut = random.Chance("no put", 15),
            NoDelete = random.Chance("no delete", 15),
            ProgressNotify = random.Chance("progress", 35),
            Fragment = random.Chance("fragment", 50),
            SnapshotFirst = snapshotFirst,
            FromLastRevision = !snapshotFirst && random.Chance("from last", 20),
            Resync = random.Chance("resync", 40),
            CreatedNotify = random.Chance("created", 40),
        };
        return new Step.Watch(random.Size(max.Watches), Keys(), options)
        {
            RequireLeader = !isPlain && random.Chance("leader", 15),
            SavesCursor = !isPlain && random.Chance("cursor", 40),
            PassesPosition = random.Chance("position", 60),
            ChoosesId = !isPlain && random.Chance("id", 30),
            Borrows = random.Chance("borrow", 50),
            Shift = random.OneOf("shift", [0, 0, 1, 7]),
            From = random.Chance("has start", 60) ? random.Revision() : null,
        };
    }

    private Step.Send Send() => new(random.Size(6), Keys(), random.Below("seed", 1_000_000));

    private Step.Delete Delete() => new(random.PartOf(Keys()), random.Chance("previous", 50));

    private Step.Expire Expire() => new(random.Size(Math.Min(max.Writes, 1_100)), random.Size(8));

    private Step.Compact Compact() => new(random.Chance("all", 40) ? new RelativeRevision(100, 0) : random.Revision());

    private Step.Scrub Scrub() => new(random.Size(max.Writes), random.Chance("all", 50) ? 10_000 : random.Size(8));

    private Step.Read Read() => random.Chance("all", 25) ? ReadAll : new(Reader(), random.Size(3 * max.Watches));

    private int Reader() => random.OptionalSize(6, percent: 40) ?? 0;

    private KeySpan Keys() => random.PartOf(_allKeys);
}
