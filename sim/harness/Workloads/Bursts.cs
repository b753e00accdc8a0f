namespace Vigil.Sim.Harness;

/// <summary>Adds more writes to a workload than the usual buffers and batches of a store hold.</summary>
internal static class Bursts
{
    /// <summary>More than the largest common limits, which are 1,000 and 1,024.</summary>
    public const int MaxWrites = 1_100;

    /// <summary>The writes between two short sleeps. Without them, a burst would look like an endless loop.</summary>
    private const int WritesAtOnce = 50;

    /// <summary>The sizes lie just above common limits. Each is half as likely as the one before it.</summary>
    private static readonly int[] Sizes = [20, 20, 20, 20, 20, 20, 20, 20, 70, 70, 70, 70, 270, 270, MaxWrites];

    /// <summary>Inserts a burst. One watch stalls during the burst, and another watch reads it from history.</summary>
    public static Workload AddTo(Workload workload, WorkloadRandom random, int maxWrites)
    {
        // The tiny size lets a failure shrink if it needs only the stalled watch.
        var size = random.Chance("full burst", 90) ? random.OneOf("burst size", Sizes) : 3;
        var (keys, count) = (workload.World.Keys, Math.Min(maxWrites, size));
        var hasTransactions = random.Chance("burst of transactions", 33);
        var prevKv = random.Chance("burst with previous pairs", 50);
        List<ScriptStep> burst = [new WatchStep(0, keys, Back: 0) { RestMs = 1_000, PrevKv = prevKv }];
        for (var i = 0; i < count; i++)
        {
            burst.AddRange(i % WritesAtOnce == 0 ? [new SleepStep(1)] : []);
            burst.Add(hasTransactions && i % 3 != 0
                ? new TxnStep(0, TxnCondition.None, [.. Enumerable.Range(0, Math.Min(3, keys))], [], Reads: false)
                : new PutStep(i % keys, PrevKv: false));
        }

        burst.Add(new WatchStep(0, keys, Back: count) { PrevKv = prevKv, AsksEvery = random.Below("burst asks", 2) });
        burst.Add(new PutStep(0, PrevKv: false));
        var steps = workload.Clients[0].Steps;
        var place = random.Below("burst place", steps.Count + 1);
        var script = new ClientScript([.. steps.Take(place), .. burst, .. steps.Skip(place)]);

        // With the smallest window, the server notices the stalled reader at once.
        return workload with
        {
            World = workload.World with { WindowBytes = 1 },
            Clients = [script, .. workload.Clients.Skip(1)],
        };
    }
}
