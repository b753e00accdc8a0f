using Vigil.Client;
using Vigil.Core;
using Vigil.Properties.Sequential.Targets;
using Vigil.Sim.Harness;

namespace Vigil.Properties.Sequential;

/// <summary>Generates the target, the options and the maximum sizes of sequential cases.</summary>
internal static class CaseGenerator
{
    /// <summary>A case that is large in all dimensions would take minutes, so each case is large in a few.</summary>
    private static readonly MaxSizes[] LargeSizes =
    [
        new(Writes: 300, Keys: 300, Watches: 2, ValueBytes: 300),
        new(Writes: 1_500, Keys: 12, Watches: 2, ValueBytes: 16),
        new(Writes: 150, Keys: 100, Watches: 70, ValueBytes: 16),
        new(Writes: 2_200, Keys: 2_200, Watches: 2, ValueBytes: 16),
        new(Writes: 5_000, Keys: 6_000, Watches: 1, ValueBytes: 16),
        new(Writes: 4_500, Keys: 2, Watches: 1, ValueBytes: 16),
        new(Writes: 20, Keys: 1_000, Watches: 2_100, ValueBytes: 16),
        new(Writes: 200, Keys: 200, Watches: 1, ValueBytes: 10_000),
        new(Writes: 24, Keys: 16, Watches: 1, ValueBytes: 140_000),
    ];

    /// <summary>Generates a large case with the default limits of the store, the server and the client.</summary>
    public static SequentialCase Large(WorkloadRandom random, StepWeights weights)
    {
        var target = random.Below("target", 20) switch
        {
            < 12 => TargetKind.Core,
            < 16 => TargetKind.Client,
            < 19 => TargetKind.EmbeddedInMemory,
            _ => TargetKind.EmbeddedOnDisk,
        };
        var sizes = random.OneOf("sizes", LargeSizes);

        // Outside the core, each watch has its own stream and tasks.
        sizes = target == TargetKind.Core ? sizes : sizes with { Watches = Math.Min(sizes.Watches, 40) };
        return new SequentialCase
        {
            Target = target,
            Seed = random.Below("seed", int.MaxValue),
            Steps = new StepGenerator(random, target, sizes).Generate(weights),
            Client = new VigilClientOptions { MergeWatches = random.Chance("merges", 65) },
            SnapshotAfterBytes = random.Chance("value files", 70) ? 50_000 : null,
        };
    }

    /// <summary>Generates a short case with many streams, which the other large cases can't afford.</summary>
    public static SequentialCase WithManyStreams(WorkloadRandom random)
    {
        var sizes = new MaxSizes(Writes: 3, Keys: 2, Watches: 1_100, ValueBytes: 16);
        return new SequentialCase
        {
            Target = TargetKind.EmbeddedInMemory,
            Seed = random.Below("seed", int.MaxValue),
            Steps = new StepGenerator(random, TargetKind.EmbeddedInMemory, sizes).GenerateFanOut(),
        };
    }

    /// <summary>Generates a small case in which any option may be set, with limits that the case can reach.</summary>
    public static SequentialCase WithOptions(WorkloadRandom random, StepWeights weights)
    {
        var target = random.OneOf("target", [TargetKind.Core, TargetKind.Client, .. Enum.GetValues<TargetKind>()]);
        var sizes = new MaxSizes(Writes: random.Size(24), Keys: random.Size(40), Watches: 3, ValueBytes: 300);
        var retention = random.Below("retention", 4);
        return new SequentialCase
        {
            Target = target,
            Seed = random.Below("seed", int.MaxValue),
            Steps = new StepGenerator(random, target, sizes).Generate(weights),
            Limits = DrawLimits(random),
            IsSmall = random.Chance("small", 70),
            Client = target == TargetKind.Client ? DrawClient(random) : new(),
            HasNamespace = random.Chance("namespace", 25),
            FragmentBytes = random.OptionalSize(500, percent: 70),
            WindowBytes = random.OneOf("window", [65_535, 1, 200]),
            RetainFor = retention == 0 ? TimeSpan.FromSeconds(random.Size(300)) : null,
            RetainRevisions = retention == 1 ? random.Size(20) : null,
            SnapshotAfterBytes = random.OptionalSize(4_000, percent: 70),
        };
    }

    private static StoreOptions DrawLimits(WorkloadRandom random)
    {
        var defaults = new StoreOptions();
        return new StoreOptions
        {
            TxnOpsMax = random.OptionalSize(16, percent: 15) ?? defaults.TxnOpsMax,
            BufferEventsMax = random.OptionalSize(20, percent: 50) ?? defaults.BufferEventsMax,
            BufferBytesMax = random.OptionalSize(4_000) ?? defaults.BufferBytesMax,
            BuffersBytesMax = random.OptionalSize(10_000) ?? defaults.BuffersBytesMax,
            BatchEventsMax = random.OptionalSize(8, percent: 50) ?? defaults.BatchEventsMax,
            SyncRevisionsMax = random.OptionalSize(8, percent: 50) ?? defaults.SyncRevisionsMax,
            ScrubRevisionsMax = random.OptionalSize(4, percent: 50) ?? defaults.ScrubRevisionsMax,
        };
    }

    private static VigilClientOptions DrawClient(WorkloadRandom random)
    {
        var defaults = new VigilClientOptions();
        var logsIn = random.Chance("logs in", 18);
        return new VigilClientOptions
        {
            RequestTimeout = random.OneOf("timeout", [defaults.RequestTimeout, Timeout.InfiniteTimeSpan]),
            RoundRobin = random.Chance("round robin", 30),
            AttemptsMax = random.OptionalSize(8) ?? defaults.AttemptsMax,
            BackoffMin = random.OneOf("min backoff", [defaults.BackoffMin, TimeSpan.FromMilliseconds(1)]),
            BackoffMax = random.OneOf("max backoff", [defaults.BackoffMax, defaults.BackoffMin]),
            FragmentedBytesMax = (200 * random.OptionalSize(16)) ?? defaults.FragmentedBytesMax,
            User = logsIn ? "root" : null,
            Password = logsIn ? "password" : "",
            RequireLeader = random.Chance("requires leader", 30),
            MergeWatches = random.Chance("merges", 60),
            SharedEventsMax = random.OptionalSize(16, percent: 50) ?? defaults.SharedEventsMax,
            SharedBytesMax = random.OptionalSize(1_000) ?? defaults.SharedBytesMax,
        };
    }
}
