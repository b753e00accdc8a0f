namespace Vigil.Core;

/// <summary>A reader that waits until its stream has a response, or until it is canceled.</summary>
internal sealed class WaitingReader() : TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously)
{
    private CancellationTokenRegistration _registration;

    // Counts CancelWith and Wake. The one that finishes second disposes the registration.
    private int _finishedCalls;

    /// <summary>Lets a token cancel the wait. Called once, by the reader itself.</summary>
    public void CancelWith(CancellationToken cancellationToken)
    {
        if (cancellationToken.CanBeCanceled)
        {
            _registration = cancellationToken.Register(
                static (reader, token) => ((WaitingReader?)reader)?.TrySetCanceled(token), this);
            if (Interlocked.Increment(ref _finishedCalls) > 1)
            {
                // The reader was woken before the registration was assigned.
                _registration.Dispose();
            }
        }
    }

    /// <summary>Ends the wait. Must be called outside the lock.</summary>
    /// <param name="hasMore">False if the stream was closed.</param>
    public void Wake(bool hasMore)
    {
        TrySetResult(hasMore);
        if (Interlocked.Increment(ref _finishedCalls) > 1)
        {
            _registration.Dispose();
        }
    }
}
