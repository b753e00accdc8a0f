namespace Vigil.Sim.Harness;

/// <summary>Workloads with the sizes and the keys that real stores meet, and that short scripts don't reach.</summary>
internal static class EdgeCaseWorkloads
{
    /// <summary>The number of keys from <c>k0</c> on whose range contains all keys but the binary ones.</summary>
    public const int AllKeys = 9;

    /// <summary>The pause of a stalled reader, in milliseconds.</summary>
    public const int StallMs = 40_000;

    /// <summary>Events 500, 1,000 and 2,000 each lie inside the second half of such a revision.</summary>
    private const int EventsPerRevision = 56;
    private const int MinEvents = 2_100;
    private const int ValueBytes = 100_000;
    private const int MinBytes = 4_500_000;

    /// <summary>Draws a workload without faults.</summary>
    /// <param name="random">Makes the choices.</param>
    /// <param name="mayBeLarge">Whether thousands of writes are affordable.</param>
    public static Workload Draw(WorkloadRandom random, bool mayBeLarge) =>
        !mayBeLarge || !random.Chance("large history", 40) ? WithSpecialKeys(random)
        : random.Below("kind of history", 3) switch
        {
            0 => WithHistory(random, Bursts.MaxWrites, static index => new PutStep(index % 3, PrevKv: false)),
            1 => WithHistory(random, (MinEvents / EventsPerRevision) + 1, static _ =>
                new TxnStep(0, TxnCondition.None, [.. Enumerable.Range(10, EventsPerRevision)], [], Reads: false)),
            _ => WithHistory(random, MinBytes / ValueBytes, static index =>
                new PutStep(index % 3, PrevKv: false) { Padding = ValueBytes }),
        };

    /// <summary>One watch stalls during the writes, one follows them, and one reads them from history.</summary>
    private static Workload WithHistory(WorkloadRandom random, int count, Func<int, ScriptStep> write)
    {
        var all = new WatchStep(0, AllKeys, Back: 0);
        var last = new PutStep(0, PrevKv: false);

        // Without the sleeps, the writes would look like an endless loop.
        var writes = Enumerable.Range(0, count).SelectMany(index => new[] { write(index), new SleepStep(1) });
        var catchUp = all with { Exact = 1, PrevKv = random.Chance("history with previous pairs", 50) };
        ClientScript writer = new([all, new SleepStep(100), .. writes, catchUp, last, last]);

        // With the smallest window, the server notices the stalled reader at once.
        return new(new() { Keys = AllKeys, WindowBytes = 1 }, [new([all with { RestMs = StallMs }]), writer], []);
    }

    /// <summary>Puts all special keys, and then reads, watches and deletes some, singly or as a prefix.</summary>
    private static Workload WithSpecialKeys(WorkloadRandom random)
    {
        var keys = Enumerable.Range(EdgeCaseKeys.FirstSpecial, EdgeCaseKeys.SpecialCount).ToList();
        var puts = keys.ConvertAll(static key => new PutStep(key, PrevKv: true));
        var uses = WorkloadRandom.Times<ScriptStep>(random.Between("special steps", 1, 20), () =>
        {
            var (key, count) = (random.OneOf("special key", keys), random.Between("special range", 1, 2));
            return random.Below("special step", 5) switch
            {
                < 2 => new GetStep(key, count, Back: 0, Limit: 0),
                2 => new WatchStep(key, count, Back: 0) { Exact = 1 },
                3 => new DeleteStep(key, count, PrevKv: true),
                _ => new PutStep(key, PrevKv: true),
            };
        });
        return new(new() { Keys = AllKeys }, [new([.. puts, .. uses])], []);
    }
}
