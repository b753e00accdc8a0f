using Vigil.Tests.Support;

namespace Vigil.Tests.Impl.Client;

/// <summary>
/// The synchronization context of a blocked thread, such as a user interface's: continuations posted to it never run.
/// </summary>
internal sealed class Blocked : SynchronizationContext
{
    private int _posts;

    /// <summary>The number of continuations that were posted.</summary>
    public int Posts => Volatile.Read(ref _posts);

    /// <summary>Never runs the callback: the thread is blocked.</summary>
    public override void Post(SendOrPostCallback d, object? state) => Interlocked.Increment(ref _posts);

    public override void Send(SendOrPostCallback d, object? state) =>
        throw new InvalidOperationException("The thread is blocked.");

    public override SynchronizationContext CreateCopy() => this;

    /// <summary>Runs code under such a context and returns the number of posted continuations.</summary>
    public static int Run(Action body)
    {
        var context = new Blocked();
        var outside = Current;
        SetSynchronizationContext(context);
        try
        {
            body();
            Xunit.Assert.Same(context, Current);
        }
        finally
        {
            SetSynchronizationContext(outside);
        }

        return context.Posts;
    }

    /// <summary>Blocks on a task's result; a time-out stands for a deadlock.</summary>
    public static T Get<T>(Task<T> work)
    {
        Wait(work);
        return work.GetAwaiter().GetResult();
    }

    /// <summary>As <see cref="Get"/>.</summary>
    public static void Wait(Task work)
    {
        if (!((IAsyncResult)work).AsyncWaitHandle.WaitOne(Hang.Timeout))
        {
            throw new TimeoutException("It waits for the thread that waits for it.");
        }

        work.GetAwaiter().GetResult();
    }
}
