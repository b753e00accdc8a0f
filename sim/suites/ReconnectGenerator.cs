using Vigil.Sim.Engine.Choices;
using Vigil.Sim.Harness.Workloads;
using Vigil.Sim.Harness.Workloads.Faults;

namespace Vigil.Sim.Harness.Suites;

/// <summary>Generates short workloads in which watches lose their connections between writes and compactions.</summary>
internal static class ReconnectGenerator
{
    /// <summary>The name of its scope in the suite Server.</summary>
    public const string Scope = "Reconnects";

    private const int Keys = 3;
    private const int Clients = 2;

    /// <summary>The pause after each step of a client. It lets a watch resume before the next fault.</summary>
    private const int ThinkTimeMs = 100;

    private static readonly FaultKind[] Disconnects =
        [FaultKind.Reset, FaultKind.Reset, FaultKind.Restart, FaultKind.Restart, FaultKind.SilentRestart];

    /// <summary>Generates a workload.</summary>
    public static Workload Generate(ChoiceStream choices)
    {
        var random = new WorkloadRandom(choices);
        var bufferSize = random.OneOf("buffer", [1024, 1, 2]);
        var world = new WorldOptions
        {
            Keys = Keys,
            ThinksMs = ThinkTimeMs,
            BufferEventsMax = bufferSize,
            BatchEventsMax = bufferSize,
            WindowBytes = random.OneOf("window", [65_535, 1]),
        };
        var scripts = Enumerable.Range(0, Clients).Select(_ => Script(random)).ToList();
        var faults = Enumerable.Range(0, 2 + random.Below("faults", 3)).Select(_ => Fault(random)).ToList();
        return new Workload(world, scripts, faults);
    }

    private static ClientScript Script(WorkloadRandom random)
    {
        var watch = new WatchStep(0, Keys, random.Below("back", 3)) { Pace = random.OneOf("pace", [0, 0, 3]) };
        var writes = Enumerable.Range(0, 4 + random.Below("writes", 4)).Select(_ => Write(random));
        return new ClientScript([watch, .. writes]);
    }

    private static ScriptStep Write(WorkloadRandom random) => random.Below("write", 12) switch
    {
        < 8 => new PutStep(random.Below("key", Keys), PrevKv: false),
        < 10 => new TxnStep(0, TxnCondition.None, [0, 1], [], false),
        10 => new DeleteStep(0, Keys, PrevKv: false),
        _ => new CompactStep(random.Below("keeps", 3)),
    };

    private static FaultStep Fault(WorkloadRandom random) =>
        new(random.OneOf("fault", Disconnects), random.Below("client", Clients), random.Below("after", 12), LastsMs: 5)
        {
            WaitsMs = ThinkTimeMs * (1 + random.Below("waits", 2)),
        };
}
