using Vigil.Sim.Engine.Choices;
using Vigil.Sim.Harness.Workloads.Faults;

namespace Vigil.Sim.Harness.Workloads;

/// <summary>Generates the workloads of the three main properties: short scripts on few keys.</summary>
/// <remarks>The property tests and the suite Properties both use these generators.</remarks>
internal static class DenseGenerators
{
    private static readonly (string Name, Func<ChoiceStream, Workload> Generate)[] All =
    [
        ("GapFreeWatches", GapFreeWatches),
        ("CompactionErrors", CompactionErrors),
        ("LinearizableRevisions", LinearizableRevisions),
    ];

    /// <summary>The generators by scope. The default scope uses any of them.</summary>
    public static IReadOnlyDictionary<string, Func<ChoiceStream, Workload>> Scopes { get; } =
        All.Append(("", Any)).Append(("AllOptions", AnyWithAllOptions)).ToDictionary();

    private static Workload Any(ChoiceStream choices) =>
        new WorkloadRandom(choices).OneOf("property", All).Generate(choices);

    private static Workload AnyWithAllOptions(ChoiceStream choices) => OptionAdditions.Add(choices, Any(choices));

    /// <summary>Watches lose their connections. Small buffers and windows make them catch up from history.</summary>
    public static Workload GapFreeWatches(ChoiceStream choices)
    {
        const int Keys = 3;
        var random = new WorkloadRandom(choices);
        var size = random.OneOf("buffer", [1024, 1, 2]);
        var world = World(random, Keys) with { BufferEventsMax = size, BatchEventsMax = size };
        ClientScript[] clients = [new([Watch(), .. Steps(random, 1, 6, Step)]), new(Steps(random, 3, 10, Step))];
        FaultKind[] kinds = [FaultKind.Reset, FaultKind.Restart, FaultKind.SilentRestart, FaultKind.Partition];
        return new Workload(world, clients, Steps(random, 1, 3, () => Fault(random, kinds, maxSteps: 40)));

        ScriptStep Watch() => new WatchStep(0, random.OneOf("watched", [Keys, Keys, Keys, 1]), random.Below("back", 4))
        {
            Pace = random.OneOf("pace", [0, 0, 3, 20]),
            AsksEvery = random.OneOf("progress", [0, 0, 1]),
        };

        ScriptStep Step() => (random.Below("step", 10), random.Below("key", Keys)) switch
        {
            ( < 6, var key) => new PutStep(key, PrevKv: false),
            (6, var key) => new DeleteStep(key, Keys - key, PrevKv: false),
            ( < 9, _) => new TxnStep(0, TxnCondition.None, random.Some("puts", Keys), [], Reads: false),
            _ => Watch(),
        };
    }

    /// <summary>Watches and reads start near the compacted revision, and compactions overtake slow watches.</summary>
    public static Workload CompactionErrors(ChoiceStream choices)
    {
        const int Keys = 2;
        var random = new WorkloadRandom(choices);
        var size = random.OneOf("buffer", [1024, 1]);
        var world = World(random, Keys) with { BufferEventsMax = size, SyncRevisionsMax = size };
        ClientScript[] clients = [new(Steps(random, 5, 12, Step)), new(Steps(random, 5, 12, Step))];
        FaultKind[] kinds = [FaultKind.Reset, FaultKind.Partition];
        return new Workload(world, clients, Steps(random, 0, 2, () => Fault(random, kinds, maxSteps: 60)));

        ScriptStep Step() => random.Below("step", 15) switch
        {
            < 6 => new PutStep(random.Below("key", Keys), PrevKv: false),
            6 => new DeleteStep(random.Below("key", Keys), 1, PrevKv: false),
            < 10 => new CompactStep(random.OneOf("keeps", [0, 0, 1, 2])),
            < 12 => new GetStep(0, Keys, random.Below("back", 5), Limit: 0),
            _ => new WatchStep(0, Keys, random.Below("back", 5))
            {
                FromCompacted = random.Chance("at compacted", 33),
                RestMs = random.OneOf("rest", [0, 0, 1000]),
            },
        };
    }

    /// <summary>Clients read, write and compare the same keys, and some responses are lost.</summary>
    public static Workload LinearizableRevisions(ChoiceStream choices)
    {
        const int Keys = 3;
        var random = new WorkloadRandom(choices);
        var world = new WorldOptions { Keys = Keys, Latencies = random.OneOf("latencies", [1, 1, 4]) };
        var clients = Steps(random, 2, 3, () => new ClientScript(Steps(random, 2, 7, Step)));
        FaultKind[] kinds = [FaultKind.Reset, FaultKind.Restart, FaultKind.BlockResponses, FaultKind.Pause];
        return new Workload(world, clients, Steps(random, 0, 3, () => Fault(random, kinds, maxSteps: 40)));

        ScriptStep Step() => (random.Below("step", 11), random.Below("key", Keys)) switch
        {
            ( < 4, var key) => new PutStep(key, PrevKv: true),
            ( < 7, _) => new GetStep(0, Keys, random.OneOf("back", [0, 0, 0, 2]), Limit: 0),
            (7, var key) => new DeleteStep(key, Keys - key, PrevKv: true),
            ( < 10, var key) => new TxnStep(
                key,
                random.OneOf("condition", Enum.GetValues<TxnCondition>()),
                random.Some("puts", Keys),
                random.Some("deletes", Keys),
                Reads: true),
            _ => new WatchStep(0, Keys, Back: 0),
        };
    }

    private static WorldOptions World(WorkloadRandom random, int keys) =>
        new() { Keys = keys, WindowBytes = random.OneOf("window", [65_535, 1]) };

    private static List<T> Steps<T>(WorkloadRandom random, int min, int max, Func<T> generate) =>
        [.. Enumerable.Range(0, min + random.Below("count", max - min + 1)).Select(_ => generate())];

    private static FaultStep Fault(WorkloadRandom random, FaultKind[] kinds, int maxSteps) => new(
        random.OneOf("fault", kinds),
        random.Below("client", 2),
        random.Below("after", maxSteps + 1),
        random.OneOf("lasts", [5, 500, 40_000]));
}
