namespace Vigil.Client;

/// <summary>Keeps a progress request until it is answered, while the source of a watch changes. Thread-safe.</summary>
/// <remarks>The reader of the watch sets the target. Any thread may request progress.</remarks>
internal sealed class ProgressRequests
{
    private readonly object _gate = new();
    private Func<Task>? _send;
    private bool _isPending;

    /// <summary>Sends a request to the current target, if there is a target.</summary>
    public Task RequestAsync()
    {
        Func<Task>? send;
        lock (_gate)
        {
            (_isPending, send) = (true, _send);
        }

        return send?.Invoke() ?? Task.CompletedTask;
    }

    /// <summary>Sets the function that sends requests; null while there is no target.</summary>
    public void SetTarget(Func<Task>? send)
    {
        lock (_gate)
        {
            _send = send;
        }
    }

    /// <summary>Sends an unanswered request again. Call this method when a new target is ready.</summary>
    public Task RepeatAsync()
    {
        Func<Task>? send;
        lock (_gate)
        {
            send = _isPending ? _send : null;
        }

        return send?.Invoke() ?? Task.CompletedTask;
    }

    /// <summary>Called before a response is delivered.</summary>
    /// <param name="isProgress">Whether the response answers the requests so far.</param>
    public void OnResponse(bool isProgress)
    {
        if (isProgress)
        {
            lock (_gate)
            {
                _isPending = false;
            }
        }
    }
}
