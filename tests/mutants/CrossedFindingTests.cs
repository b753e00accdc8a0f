using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Xunit;

namespace Vigil.Tests.Mutants;

/// <summary>Past failures that need two features. Each case passes, and fails if its fix is undone.</summary>
public sealed class CrossedFindingTests
{
    private static readonly PutStep Put = new(0, PrevKv: false);
    private static readonly WorldOptions OnDisk = new() { Members = 1, IsStandalone = true };

    [Fact]
    public void Early_progress_leaves_no_gap() => Check("ResumeAfterEarlyProgress", _ => new(
        new WorldOptions { Merges = true, ThinksMs = 250, Etcd = EtcdVersion.Etcd34 },
        [
            new([new WatchStep(0, 1, 0), new WatchStep(0, 1, 0) { SnapshotFirst = true, AsksEvery = 2 }, Put]),
            new([new CompactStep(0), Put]),
        ],
        []));

    [Fact]
    public void A_key_that_lives_within_one_revision_is_no_reset() => Check("MistakeNestedDelete", _ => new(
        new WorldOptions { Etcd = EtcdVersion.Etcd35, ThinksMs = 300 },
        [new([new WatchStep(0, 1, 0), new TxnStep(0, TxnCondition.None, [0], [0], false) { Nests = true }])],
        [new(FaultKind.Reset, 0, 0, 0) { WaitsMs = 450 }]));

    /// <summary>The second client has three attempts. Some outages end just before the last one.</summary>
    [Fact]
    public void An_expired_token_uses_up_no_attempt() => Check("CountLoginAsAttempt", outage => new(
        OnDisk with { TokenTtlMs = 1_000 },
        [new([]), new([Put, new SleepStep(3_000), new GetStep(0, 1, 0, 0)])],
        [new(FaultKind.Restart, FaultStep.Server, 0, LastsMs: 10 * outage) { WaitsMs = 2_990 }]));

    [Fact]
    public void A_watch_that_has_seen_no_write_survives_a_restore() => Check("ResetEmptyStore", _ => new(
        OnDisk,
        [new([new WatchStep(1, 1, 0) { Exact = 1 }, Put, new SleepStep(2_000)])],
        [new(FaultKind.Restore, FaultStep.Server, 0, 0) { WaitsMs = 500 }]));

    /// <param name="bug">The seeded bug that undoes the fix.</param>
    /// <param name="create">Creates the case for a number from 0 to 19, which is also its seed.</param>
    private static void Check(string bug, Func<int, Workload> create)
    {
        Assert.Empty(FindViolations(default));
        Assert.NotEmpty(FindViolations(new ActiveMutant(bug)));

        IEnumerable<Violation> FindViolations(ActiveMutant mutant) => Enumerable.Range(0, 20).SelectMany(
            seed => Execution.Run(create(seed), new ChoiceStream(new RandomWalk((ulong)seed)), mutant).Violations);
    }
}
