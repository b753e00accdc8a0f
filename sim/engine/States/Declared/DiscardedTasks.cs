using System.Runtime.CompilerServices;

namespace Vigil.Sim.Engine;

/// <summary>Finds the exception of a failed task that no code can await anymore.</summary>
internal static class DiscardedTasks
{
    private static readonly ConditionalWeakTable<Exception, AggregateException> Unobserved = [];

    /// <summary>The exceptions of the code that <see cref="FindFailure"/> is running on this thread.</summary>
    [ThreadStatic]
    private static List<Exception>? s_thrown;

    static DiscardedTasks()
    {
        AppDomain.CurrentDomain.FirstChanceException += static (_, thrown) => s_thrown?.Add(thrown.Exception);
        TaskScheduler.UnobservedTaskException += static (_, failed) =>
        {
            foreach (var failure in failed.Exception.InnerExceptions)
            {
                Unobserved.TryAdd(failure, failed.Exception);
            }
        };
    }

    /// <summary>Runs code, and returns the first exception that it has lost; null if there is none.</summary>
    /// <param name="code">The code.</param>
    /// <param name="owner">An object that is older than all tasks of the code, and keeps those that are in use.</param>
    public static Exception? FindFailure(Action code, object owner)
    {
        var thrown = s_thrown = [];
        try
        {
            code();
        }
        finally
        {
            s_thrown = null;
        }

        // Only the garbage collector knows whether a task is reachable. A cancellation isn't a failure.
        if (thrown.Exists(static exception => exception is not OperationCanceledException))
        {
            GC.Collect(GC.GetGeneration(owner));
            GC.WaitForPendingFinalizers();
        }

        GC.KeepAlive(owner);
        return thrown.Find(static exception => Unobserved.TryGetValue(exception, out _));
    }
}
