using Vigil.Seams;

namespace Vigil.Server.Hosting.Http2;

/// <summary>Keeps the socket of a rejected client open briefly, so that the client can read the GOAWAY frame.</summary>
/// <remarks>
/// If data arrives at a closed socket, TCP resets the connection and discards the output that it has not delivered.
/// Input is not processed during the wait, and the transport limits how much of it is buffered.
/// </remarks>
internal sealed class LingeringClose(TimeProvider time) : IDisposable
{
    /// <summary>The maximum time to wait for the client, measured from its rejection.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    private CancellationTokenSource? _timeout;

    /// <summary>Starts the time-out.</summary>
    public void Start() => _timeout ??= LongTimers.CancelAfter(Timeout, time);

    /// <summary>Waits until the client disconnects or the time-out ends. Returns at once if not started.</summary>
    public async Task WaitAsync(CancellationToken connectionClosed)
    {
        if (_timeout is null)
        {
            return;
        }

        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(connectionClosed, _timeout.Token);
        using var registration = either.Token.Register(ended.SetResult);
        await ended.Task;
    }

    /// <inheritdoc/>
    public void Dispose() => _timeout?.Dispose();
}
