using Vigil.Model;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Xunit;
using Xunit.Abstractions;

namespace Vigil.Tests.Sim.Faults;

/// <summary>
/// Two of three members with working disks keep serving, whatever happened to the third and to earlier leaders.
/// </summary>
public sealed class FrozenDiskTests(ITestOutputHelper output)
{
    private const int Executions = 60;

    /// <summary>
    /// The election timeout is 1 to 2 s, and two candidates that campaign in the same tick both lose. Three times in
    /// a row has a probability of one in a thousand, and 600 executions took 5.9 s at most. A frozen disk lasts
    /// longer.
    /// </summary>
    private static readonly TimeSpan LongestGap = TimeSpan.FromSeconds(9);

    [Theory]
    [InlineData(12_000, 500)]
    [InlineData(10_000, 2_500)]
    [InlineData(10_000, 6_000)]
    [InlineData(30_000, 6_000)]
    [Trait("Category", "Long")]
    public void Writes_continue_although_successive_leaders_have_frozen_disks(int firstMs, int betweenMs)
    {
        var longest = TimeSpan.Zero;
        for (ulong seed = 1; seed <= Executions; seed++)
        {
            var report = Execution.Run(Create(firstMs, betweenMs), new ChoiceStream(new RandomWalk(seed)), default);
            Assert.Empty(report.Violations);
            Assert.True(report.Coverage[CoveragePoint.FrozenDisk] > 1);
            Assert.True(
                report.Coverage[CoveragePoint.LeaderChanged] > 1, $"Seed {seed}: a leader with a frozen disk led on.");
            var gap = LongestGapOf(report.History);
            Assert.True(gap < LongestGap, $"Seed {seed}: no write was acknowledged for {gap.TotalSeconds:0.0} s.");
            longest = gap > longest ? gap : longest;
        }

        output.WriteLine($"longest time without an acknowledged write: {longest.TotalSeconds:0.0} s");
    }

    private static TimeSpan LongestGapOf(ExecutionHistory history)
    {
        var acknowledged = history.Operations
            .Where(operation => operation is { IsOfClient: true, Request: PutRequest, Outcome.IsOk: true })
            .Select(operation => operation.ReturnedAt ?? TimeSpan.Zero)
            .Order()
            .ToList();
        return acknowledged.Zip(acknowledged.Skip(1), (before, after) => after - before).Max();
    }

    private static Workload Create(int firstMs, int betweenMs)
    {
        var writes = (firstMs + betweenMs + 30_000) / 200;
        var clients = Enumerable.Range(0, 3).Select(client => new ClientScript(
            [.. Enumerable.Range(0, writes).Select(i => new PutStep(client, PrevKv: false))]));
        FaultStep[] faults =
        [
            Freeze(3_000, firstMs),
            Freeze(betweenMs, 20_000),
        ];
        var world = new WorldOptions
        {
            Members = 3,
            HasShortTicks = true,
            KnowsOneMember = true,
            ThinksMs = 200,
            RestsMs = 200,
            RequestTimeoutMs = 1_000,
            RequiresLeader = true,
        };
        return new Workload(world, [.. clients], faults);
    }

    private static FaultStep Freeze(int waitsMs, int lastsMs) =>
        new(FaultKind.FrozenDisk, FaultStep.Server, 0, lastsMs) { Member = FaultStep.Leader, WaitsMs = waitsMs };
}
