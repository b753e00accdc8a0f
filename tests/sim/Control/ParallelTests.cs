using Vigil.Sim.Control;
using Xunit;

namespace Vigil.Tests.Sim.Control;

/// <summary>Parallel loops and queries run on several simulated processors.</summary>
[Trait("Category", "Slow")]
public sealed class ParallelTests
{
    private static readonly ScheduleOptions Options = new() { Executions = 100 };

    [Fact]
    public Task Iterations_of_a_parallel_loop_run_concurrently() => StrictSearch.CheckAsync(MeetInLoopAsync, Options);

    [Fact]
    public Task Partitions_of_a_parallel_query_run_concurrently() => StrictSearch.CheckAsync(MeetInQuery, Options);

    private static async Task MeetInLoopAsync()
    {
        TaskCompletionSource[] came = [new(), new()];
        await Parallel.ForEachAsync([0, 1], async (i, _) =>
        {
            came[i].SetResult();
            await came[1 - i].Task;
        });
    }

    private static Task MeetInQuery()
    {
        using var barrier = new Barrier(2);
        Enumerable.Range(0, 2).AsParallel().WithExecutionMode(ParallelExecutionMode.ForceParallelism)
            .ForAll(_ => barrier.SignalAndWait());
        return Task.CompletedTask;
    }
}
