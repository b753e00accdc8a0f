using Vigil.Sim.Engine;
using Vigil.Sim.Harness;

namespace Vigil.Sim.Suites;

/// <summary>A scenario so small that all its executions can be explored.</summary>
/// <param name="Name">Its name.</param>
/// <param name="About">What happens in it.</param>
/// <param name="Workload">The clients' scripts and the faults.</param>
/// <param name="Mutants">The mutants that can be detected in it.</param>
internal sealed record Scope(string Name, string About, Workload Workload, IReadOnlyList<string> Mutants)
{
    private static readonly WorldOptions World = new() { Keys = 1, FreezesWhenQuiet = true };

    /// <summary>All scopes.</summary>
    public static IReadOnlyList<Scope> All { get; } =
    [
        new(
            "put",
            "a watch from now, and two clients with one put each",
            new Workload(
                World,
                [
                    new ClientScript([new WatchStep(0, 1, 0)]),
                    new ClientScript([new PutStep(0, PrevKv: true)]),
                    new ClientScript([new PutStep(0, PrevKv: true)]),
                ],
                []),
            ["StaleRange", "LeaveInGroup"]),
        new(
            "compact",
            "two puts and a compaction, and a watch from the first revision",
            new Workload(
                World with { SyncRevisionsMax = 1 },
                [
                    new ClientScript([new PutStep(0, PrevKv: true), new PutStep(0, PrevKv: true), new CompactStep(0)]),
                    new ClientScript([new WatchStep(0, 1, 1) { PrevKv = true }]),
                ],
                []),
            [
                "RegisterWithoutHistory",
                "RepeatAfterSync",
                "SkipCompacted",
                "PassLaggingWatcher",
                "PrevKvIsPresent",
                "LeaveInGroup",
            ]),
        new(
            "blocked",
            "two watches on one stream with buffers for one event, and a client with two puts",
            new Workload(
                World with { BufferEventsMax = 1, BatchEventsMax = 1 },
                [
                    new ClientScript([new StreamStep([new WatchStep(0, 1, 0), new WatchStep(0, 1, 0)])]),
                    new ClientScript([new PutStep(0, PrevKv: true), new PutStep(0, PrevKv: true)]),
                ],
                []),
            ["StaleRange", "DropWhenBlocked", "LeaveInGroup", "ForgetBlocked"]),
        new(
            "reconnect",
            "two puts, and a watch whose connection is reset",
            new Workload(
                World,
                [
                    new ClientScript([new WatchStep(0, 1, 0)]),
                    new ClientScript([new PutStep(0, PrevKv: true), new PutStep(0, PrevKv: true)]),
                ],
                [new FaultStep(FaultKind.Reset, 0, 0, 0)]),
            ["StaleRange", "RegisterWithoutHistory", "LeaveInGroup", "ResumeFromLastDelivered", "ResumeFromNow"])
        {
            IsTooLarge = true,
        },
    ];

    /// <summary>Whether a search is expected to stop at the default limit of executions.</summary>
    public bool IsTooLarge { get; init; }

    /// <summary>Runs one execution of the scope with the given mutants.</summary>
    /// <returns>Its equivalence class, and the failure; null for none.</returns>
    internal (ulong Class, string? Failure) Run(ChoiceStream choices, ActiveMutant mutants)
    {
        var report = Execution.Run(Workload, choices, mutants);
        return (report.Class, report.Holds ? null : report.Violations[0].ToString());
    }

    /// <summary>Finds a scope by name; null when there is none.</summary>
    public static Scope? Find(string name) => All.FirstOrDefault(scope => scope.Name == name);
}
