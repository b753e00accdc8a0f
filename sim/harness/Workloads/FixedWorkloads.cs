namespace Vigil.Sim.Harness;

/// <summary>The workloads of benchmarks, which are always the same.</summary>
internal static class FixedWorkloads
{
    /// <summary>One server and three clients, whose watches reconnect during bursts of writes.</summary>
    public static Workload Reconnects { get; } = new(
        new WorldOptions { BufferEventsMax = 8, BatchEventsMax = 4 },
        Scripts(3, steps: 30, period: 5, TxnCondition.None, static client => [new WatchStep(client, 1, 0)]),
        [new(FaultKind.Reset, 0, 40, 5), new(FaultKind.Restart, 1, 60, 5), new(FaultKind.Reset, 2, 60, 5)]);

    /// <summary>Three members and five clients, while members are killed, partitioned and made leader.</summary>
    public static Workload Cluster { get; } = new(
        new WorldOptions { Members = 3, RestsMs = 1500, SnapshotAfterBytes = 1500, KeepEntries = 4 },
        Scripts(5, steps: 8, period: 4, TxnCondition.Exists, static _ => []),
        [
            new(FaultKind.PeerPartition, 0, 150, 6000) { Member = FaultStep.Leader },
            new(FaultKind.Restart, 0, 100, 3000) { Member = 1 },
            new(FaultKind.LeaderMove, 0, 100, 500) { Member = 2 },
            new(FaultKind.SlowDisk, 0, 50, 6000) { Member = FaultStep.Leader },
        ]);

    /// <summary>Each client watches all keys. Each period of its steps has puts, a transaction and a read.</summary>
    private static ClientScript[] Scripts(
        int clients, int steps, int period, TxnCondition condition, Func<int, WatchStep[]> otherWatches) =>
    [
        .. Enumerable.Range(0, clients).Select(client => new ClientScript(
        [
            new WatchStep(0, 4, 0) { PrevKv = true },
            .. otherWatches(client),
            .. Enumerable.Range(0, steps).Select(ScriptStep (i) => (period - (i % period)) switch
            {
                2 => new TxnStep(i % 4, condition, [i % 4, (i + 1) % 4], [], false),
                1 => new GetStep(0, 4, 0, 0),
                _ => new PutStep((i + client) % 4, PrevKv: true),
            }),
        ])),
    ];
}
