using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Suites;

/// <summary>Runs a workload of the server's generator on an embedded store, or another test of this folder.</summary>
internal static class EmbeddedTest
{
    private static readonly WorkloadProfile Scope = WorkloadProfiles.Server.Densely();

    /// <summary>Runs one execution.</summary>
    /// <remarks>The three tests that vary little get few executions.</remarks>
    public static Task RunAsync(SimWorld world) => world.Choose("short test", 60) switch
    {
        59 => TelemetryTest.RunAsync(world),
        58 => new MemoryLimitTest(world).RunAsync(),
        57 => TakeoverTest.RunAsync(world),
        _ => RunVariedAsync(world),
    };

    private static Task RunVariedAsync(SimWorld world) => world.Choose("test", 21) switch
    {
        < 15 => RunWorkloadAsync(world),
        15 => new ReaderTest(world).RunAsync(),
        16 => new SharedDiskTest(world).RunAsync(),
        17 => RemoteStoreTest.RunAsync(world),
        18 => new RetentionTest(world).RunAsync(),
        20 => new LeaseLifeTest(world).RunAsync(),
        _ => new FullStoreTest(world).RunAsync(),
    };

    private static async Task RunWorkloadAsync(SimWorld world)
    {
        var random = new WorkloadRandom(world.Scheduler.Choices);
        var embedding = random.Chance("durable", 70) ? Embedding.Durable : Embedding.InMemory;
        if (random.Chance("api", 25))
        {
            await new EmbeddedApiTest(world, random, embedding).RunAsync();
            return;
        }

        var execution = new EmbeddedExecution(world, Generate(world, random, embedding), world.Network.Log);
        await execution.RunAsync();
        if (execution.Check(broken: null) is { Violations: [var first, ..] } report)
        {
            foreach (var line in HistoryTrace.Lines(report))
            {
                world.Log(line.Who, line.What);
            }

            world.Fail(first.Law.Name, first.Message);
        }
    }

    private static Workload Generate(SimWorld world, WorkloadRandom random, Embedding embedding)
    {
        var workload = Scope.Draw(world.Scheduler.Choices);
        var options = workload.World with
        {
            Embedding = embedding,
            SnapshotAfterBytes = random.OneOf("snapshot bytes", [1 << 20, 1, 300]),
            ThinksMs = random.OneOf("think time", [0, 100]),
        };
        var faults = Enumerable.Range(0, random.Below("faults", 4)).Select(_ => new FaultStep(
            random.OneOf("fault", [FaultKind.Reset, .. EmbeddedExecution.DurableFaults]),
            Client: random.Below("client", 3),
            After: random.Below("after", 60),
            LastsMs: random.OneOf("lasts", [0, 500]))
        {
            WaitsMs = options.ThinksMs * random.Below("waits", 6),
            Overlaps = random.Chance("while opening", 25),
        });
        List<FaultStep> generated = [.. faults];
        var scripts = workload.Clients.Select(
            client => new ClientScript([.. client.Steps.Where(_ => world.Runs("step"))]));
        return new Workload(options, [.. scripts], generated.FindAll(_ => world.Runs("fault")));
    }
}
