using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Suites;
using Xunit;

namespace Vigil.Tests.Sim.Replay;

/// <summary>A trace shows where a watch resumes, and what the code under test writes to the console.</summary>
public sealed class TraceLineTests
{
    private static readonly PutStep Put = new(Key: 0, PrevKv: false);

    [Theory]
    [InlineData(false, false, "watch 0")]
    [InlineData(false, true, "watch 0")]
    [InlineData(true, false, "a shared watch")]
    public void A_reconnect_has_the_revision_that_it_resumes_from(bool merges, bool isRaw, string watch)
    {
        var workload = new Workload(
            new WorldOptions { Merges = merges },
            [new([new WatchStep(Key: 0, Count: 1, Back: 0), new SleepStep(100), Put, Put, new SleepStep(5_000)])],
            [new FaultStep(FaultKind.Reset, Client: 0, After: 0, LastsMs: 0) { WaitsMs = 1_000 }]);

        var trace = TraceOf(isRaw ? workload.Select(StreamStep.WithoutLibrary) : workload);

        Assert.Contains($"{watch} resumes on a new stream from revision 4", trace.Select(static step => step.What));
    }

    [Fact]
    public void Console_output_appears_once_after_the_step_that_has_begun()
    {
        var workload = new Workload(new WorldOptions(), [new([Put, Put, Put])], Faults: []);
        var secondPut = TraceOf(workload)[1].Event;
        var hasWritten = false;

        var trace = TraceOf(workload, order =>
        {
            if (order == secondPut && !hasWritten)
            {
                hasWritten = true;
                Console.Write("first ");
                Console.WriteLine(1);
                Console.Error.WriteLine("second");
            }
        });

        Assert.Equal(["client 0", "client 0", "console", "console", "client 0"], trace.Take(5).Select(one => one.Who));
        Assert.Equal(["first 1", "second"], trace.Where(step => step.Who == "console").Select(step => step.What));
    }

    private static IReadOnlyList<TraceStep> TraceOf(Workload workload, Action<int>? onPlace = null) =>
        new Setup(SuiteCatalog.Server) { Workload = workload }
            .Run(new SiteChooser([]), new RunOptions(KeepsTrace: true) { OnPlace = onPlace }).Trace;
}
