using Vigil.Seams;

namespace Vigil.Client.Concurrency;

/// <summary>
/// Operations that continue after their caller has given up, because only their outcome tells what must be undone.
/// </summary>
internal static class Abandonable
{
    /// <summary>
    /// Waits for the operation or the cancellation. Whatever the operation acquires after a cancellation is released.
    /// </summary>
    public static async Task<T> WaitAsync<T>(Task<T> work, CancellationToken cancellationToken)
    {
        try
        {
            return await work.WaitAsync(cancellationToken);
        }
        catch (OperationCanceledException)
        {
            _ = ReturnAsync(work);
            throw;
        }
    }

    /// <summary>Waits for a release for a limited time, so that a service can stop during an outage.</summary>
    public static async Task WaitAtMostAsync(Task work, TimeSpan limit, TimeProvider time)
    {
        using var timeout = LongTimers.CancelAfter(limit, time);
        try
        {
            await work.WaitAsync(timeout.Token);
        }
        catch (OperationCanceledException) when (timeout.IsCancellationRequested)
        {
            Leave(work);
        }
    }

    /// <summary>Lets an operation continue in the background.</summary>
    public static void Leave(Task work) => _ = ObserveAsync(work);

    private static async Task ObserveAsync(Task work)
    {
        try
        {
            await work;
        }
        catch (Exception)
        {
            // No caller is left to notify; whatever was to be undone ends with the session.
        }
    }

    private static async Task ReturnAsync<T>(Task<T> work)
    {
        try
        {
            if (await work is IAsyncDisposable held)
            {
                await held.DisposeAsync();
            }
        }
        catch (Exception)
        {
            // The caller has left, and was told that the outcome is unknown.
        }
    }
}
