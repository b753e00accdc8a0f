using System.Runtime.ExceptionServices;
using System.Threading.Tasks.Dataflow;

namespace Vigil.Sim.Engine;

/// <summary>Runs executions on several thread-pool threads.</summary>
/// <remarks>Each execution runs on one thread from start to end, and shares no mutable state with others.</remarks>
internal sealed class ThreadWorkers(int count) : IWorkers
{
    /// <summary>The maximum number of workers.</summary>
    public const int MaxCount = 512;

    /// <summary>
    /// The maximum number of executions per worker that are running or waiting to be consumed, which bounds the
    /// memory.
    /// </summary>
    private const int MaxEach = 4;

    /// <summary>Creates workers. A single one runs on the calling thread.</summary>
    public static IWorkers Of(int count) => count == 1 ? OneWorker.Instance : new ThreadWorkers(count);

    public IEnumerable<TResult> InOrder<TWork, TResult>(
        int places, Func<int, int> takenBefore, Func<int, TWork> begin, Func<TWork, TResult> run)
        where TWork : notnull
        where TResult : notnull
    {
        using var stop = new CancellationTokenSource();
        var maxOpen = count * MaxEach;
        var line = new TransformBlock<TWork, Outcome<TResult>>(
            work => Outcome<TResult>.Of(run, work),
            new ExecutionDataflowBlockOptions
            {
                MaxDegreeOfParallelism = count,
                EnsureOrdered = true,
                CancellationToken = stop.Token,
            });
        try
        {
            var begun = 0;
            for (var taken = 0; taken < places; taken++)
            {
                for (; begun < places && begun - taken < maxOpen && takenBefore(begun) <= taken; begun++)
                {
                    line.Post(begin(begun));
                }

                var outcome = line.Receive();
                outcome.Failure?.Throw();
                if (outcome.Result is { } result)
                {
                    yield return result;
                }
            }
        }
        finally
        {
            // If the caller stops early, wait until all threads are free before returning.
            stop.Cancel();
            Task.WhenAny(line.Completion).Wait();
        }
    }

    /// <summary>
    /// The outcome of one execution. Exceptions are rethrown in order by the consumer; otherwise the first failure in
    /// time would win.
    /// </summary>
    private readonly record struct Outcome<T>(T? Result, ExceptionDispatchInfo? Failure)
    {
        public static Outcome<T> Of<TWork>(Func<TWork, T> run, TWork work)
        {
            try
            {
                return new Outcome<T>(run(work), null);
            }
            catch (Exception failure)
            {
                return new Outcome<T>(default, ExceptionDispatchInfo.Capture(failure));
            }
        }
    }
}
