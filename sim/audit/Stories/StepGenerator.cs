using Vigil.Sim.Harness;

namespace Vigil.Sim.Audit;

/// <summary>Draws the steps of clients according to the focus.</summary>
/// <param name="random">The source of random numbers.</param>
/// <param name="focus">The area that the steps focus on, besides plain reads and writes.</param>
/// <param name="seconds">The approximate total duration of the steps.</param>
internal sealed class StepGenerator(StoryRandom random, Focus focus, int seconds)
{
    /// <summary>
    /// The number of keys. Clients identify keys by a single digit, and the end of a range needs the last one.
    /// </summary>
    public const int Keys = 9;

    /// <summary>Draws the next steps of a client: a single one, or a typical sequence.</summary>
    public IReadOnlyList<AuditStep> Next()
    {
        if (!random.Chance(60))
        {
            return [Once(Plain())];
        }

        return focus switch
        {
            Focus.Watch => [OfWatch()],
            Focus.Progress => [OfProgress()],
            Focus.Compaction => random.Chance(25) ? Emptied() : [OfCompaction()],
            Focus.Lease => random.Chance(20) ? Session() : [OfLease()],
            _ => random.Chance(10) ? Session() : [OfMembers()],
        };
    }

    /// <summary>Draws a plain read or write.</summary>
    public ScriptStep Plain()
    {
        var key = random.Next(Keys);
        var count = 1 + (random.Chance(30) ? random.Next(Keys - key) : 0);
        return random.Next(100) switch
        {
            < 55 => new PutStep(key, random.Chance(30)),
            < 70 => new DeleteStep(key, Math.Min(count, 3), random.Chance(30)),
            < 85 => new GetStep(key, count, random.Chance(20) ? random.Next(60) : 0, random.Chance(20) ? 2 : 0)
            {
                Serializable = random.Chance(20),
            },
            _ => new TxnStep(key, (TxnCondition)random.Next(4), Some(), Some(), random.Chance(30)),
        };
    }

    /// <summary>Draws a long script without rests, which starts with a watch on the whole history.</summary>
    public AuditStep[] SoakScript() =>
    [
        Once(new WatchStep(0, Keys, int.MaxValue) { PrevKv = true, ProgressNotify = true }),
        .. Enumerable.Range(0, 2_000).Select(_ => new AuditStep(OfSoak()) { PauseMs = random.Next(4) }),
    ];

    private ScriptStep OfSoak() => random.Next(1_000) switch
    {
        < 5 => new CompactStep(random.Chance(10) ? random.Next(-1, 20) : random.Next(300, 3_000)),
        < 11 => Watch() with
        {
            Resync = random.Chance(25),
            SnapshotFirst = random.Chance(10),
            FromLast = random.Chance(10),
            CrashAfter = random.Chance(20) ? random.Next(1, 400) : 0,
        },
        < 12 => Stream(),
        < 14 => new StopWatchStep(1 + random.Next(8)),
        < 27 => new GrantStep(random.Next(2, 6)),
        < 37 => new KeepAliveStep(1 + random.Next(2)),
        < 39 => new RevokeStep(1 + random.Next(2)),
        < 60 => new PutStep(random.Next(Keys), random.Chance(40)) { Lease = 1 },
        < 90 => new TxnStep(random.Next(Keys), (TxnCondition)random.Next(4), Some(), Some(), random.Chance(30))
        {
            ReadsBack = random.Next(40),
        },
        < 180 => new SleepStep(random.Next(1, 20)),
        _ => Plain(),
    };

    private AuditStep OfWatch() => random.Next(10) switch
    {
        < 3 => Once(Watch()),
        < 5 => Once(Stream()),
        6 => Many(200, 3_000),
        7 => Once(Compact()),
        _ => Rest(),
    };

    private AuditStep OfProgress() => random.Next(10) switch
    {
        < 4 => Once(Watch() with { AsksEvery = random.Chance(70) ? random.Next(1, 4) : 0 }),
        < 7 => Once(Stream() with { AsksEvery = random.Next(1, 4) }),
        7 => Many(20, 400),
        _ => Rest(),
    };

    private AuditStep OfCompaction() => random.Next(12) switch
    {
        < 3 => Once(Compact()),
        < 5 => Once(Watch() with { FromCompacted = random.Chance(50) }),
        5 => Once(Stream()),
        6 => Once(new DeleteStep(0, Keys, false)),
        7 or 8 => Once(new TxnStep(random.Next(Keys), TxnCondition.None, Some(), [], true)
        {
            ReadsBack = random.Next(-2, 60),
        }),
        9 => Many(200, 2_500),
        _ => Rest(),
    };

    private AuditStep OfLease() => random.Next(12) switch
    {
        < 3 => Once(new GrantStep(random.Next(2, 4))),
        < 5 => Once(new PutStep(random.Next(Keys), false) { Lease = 1 + random.Next(2) }),
        < 8 => new AuditStep(new KeepAliveStep(1 + random.Next(2)))
        {
            Times = random.Next(1, 40),
            PauseMs = random.Next(50, 500),
        },
        8 => Once(new RevokeStep(1 + random.Next(2))),
        9 => Once(new SleepStep(random.Next(500, 3_000))),
        10 => Once(Watch()),
        _ => Rest(),
    };

    private AuditStep OfMembers() => random.Next(12) switch
    {
        < 3 => Once(Watch()),
        3 => Once(Compact()),
        4 => Many(100, 2_000 * seconds),
        5 => Once(new GrantStep(random.Next(2, 4))),
        6 => new AuditStep(new KeepAliveStep(1)) { Times = random.Next(1, 20), PauseMs = random.Next(100, 500) },
        7 => Once(new TxnStep(random.Next(Keys), TxnCondition.None, Some(), [], true) { ReadsBack = random.Next(60) }),
        8 or 9 => new AuditStep(new GetStep(0, Keys, 0, 0)) { Times = random.Next(1, 300), PauseMs = random.Next(20) },
        _ => Rest(),
    };

    /// <summary>Fills the store, deletes everything and compacts the history.</summary>
    private AuditStep[] Emptied() =>
        [Many(1, 1 << random.Next(1, 12)), Once(new DeleteStep(0, Keys, false)), Once(new CompactStep(0)), Rest()];

    /// <summary>Grants a lease, attaches a key and keeps the lease alive for a while.</summary>
    private AuditStep[] Session() =>
    [
        Once(new GrantStep(random.Next(2, 4))),
        Once(new PutStep(random.Next(Keys), false) { Lease = 1 }),
        new AuditStep(new KeepAliveStep(1)) { Times = random.Next(20, 100), PauseMs = random.Next(100, 500) },
    ];

    /// <summary>Draws many writes, some of them large and several at a time.</summary>
    public AuditStep Many(int least, int most)
    {
        // Large values make slow readers fall behind.
        var size = focus == Focus.Watch ? 2_000 << random.Next(4) : 2_000;
        return new AuditStep(new PutStep(random.Next(Keys), false) { Padding = random.Chance(30) ? size : 0 })
        {
            Times = random.Next(least, most),
            AtOnce = random.Next(1, 33),
        };
    }

    /// <summary>Draws a short pause.</summary>
    public AuditStep Rest() => Once(new SleepStep(random.Next(1, 400)));

    private CompactStep Compact() => new(random.Chance(60) ? 0 : random.Next(-1, 40));

    private WatchStep Watch()
    {
        var key = random.Next(Keys);
        return new WatchStep(key, random.Chance(60) ? Keys - key : 1, random.Next(10) switch
        {
            < 3 => 0,
            < 6 => random.Next(1, 30),
            < 8 => random.Next(30, 3_000),
            _ => -random.Next(1, 40),
        })
        {
            PrevKv = random.Chance(40),
            NoPut = random.Chance(10),
            NoDelete = random.Chance(10),
            ProgressNotify = random.Chance(60),
            FromCompacted = random.Chance(20),
            RestMs = random.Chance(25) ? random.Next(1, 900) : 0,
            Fragments = random.Chance(10),
            AsksEvery = random.Chance(25) ? random.Next(1, 5) : 0,
        };
    }

    private StreamStep Stream()
    {
        // Either a few watches, or many of one kind.
        var watches = random.Chance(70)
            ? Enumerable.Range(0, random.Next(1, 5)).Select(_ => Watch()).ToList()
            : [.. Enumerable.Repeat(Watch(), random.Next(5, 20))];
        if (random.Chance(20))
        {
            // An invalid revision. The server must refuse this watch without affecting the others.
            watches[^1] = watches[^1] with { Exact = -random.Next(1, 3), FromCompacted = false };
        }

        return new StreamStep(watches)
        {
            ChoosesIds = random.Chance(30),
            AsksEvery = random.Chance(40) ? random.Next(1, 6) : 0,
            CancelsAfter = random.Chance(20) ? random.Next(1, 20) : 0,
        };
    }

    private List<int> Some() => [.. Enumerable.Range(0, Keys).Where(_ => random.Chance(20))];

    private static AuditStep Once(ScriptStep step) => new(step);
}
