namespace Vigil.Seams.Hosting;

/// <summary>Runs system calls that wait for a device, without starving the thread pool.</summary>
/// <remarks>
/// The pool starts with one thread per processor, and can take seconds to grow. If slow calls occupied all of those
/// threads, a leader would miss its heartbeats.
/// </remarks>
internal sealed class BlockingCalls
{
    /// <summary>Whether a call of this instance occupies a pool thread.</summary>
    private bool _usesPool;

    /// <summary>Runs a call on a new thread.</summary>
    public static Task<T> RunAsync<T>(Func<T> call) => Task.Factory.StartNew(
        call,
        CancellationToken.None,
        TaskCreationOptions.LongRunning | TaskCreationOptions.RunContinuationsAsynchronously,
        TaskScheduler.Default);

    /// <summary>Runs a call on a new thread.</summary>
    public static Task RunAsync(Action call) => RunAsync(() =>
    {
        call();
        return true;
    });

    /// <summary>Runs a frequent call. One call at a time uses the pool, which saves the start of a thread.</summary>
    public Task RunFrequentAsync(Action call)
    {
        if (Environment.ProcessorCount == 1 || Interlocked.Exchange(ref _usesPool, true))
        {
            return RunAsync(call);
        }

        return Task.Run(() =>
        {
            try
            {
                call();
            }
            finally
            {
                Volatile.Write(ref _usesPool, false);
            }
        });
    }
}
