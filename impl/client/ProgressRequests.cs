namespace Vigil.Client;

/// <summary>Keeps progress requests until they are answered, while a watch changes its source. Thread-safe.</summary>
/// <remarks>
/// The reader of the watch sets the target. Any thread may request progress. The requests are counted, because the
/// response to an earlier request can be too old for a later request.
/// </remarks>
internal sealed class ProgressRequests
{
    private readonly object _gate = new();
    private Func<long, Task>? _send;
    private long _unanswered;

    /// <summary>The highest revision that an unanswered request needs.</summary>
    private long _minRevision;

    /// <summary>Whether a request is older than the current target, which has not received it.</summary>
    private bool _mustRepeat;

    /// <summary>Sends a request to the current target, if there is a target.</summary>
    /// <param name="minRevision">See <see cref="IWatchSource.RequestProgressAsync"/>.</param>
    public Task RequestAsync(long minRevision = 0)
    {
        Func<long, Task>? send;
        lock (_gate)
        {
            _unanswered++;
            _minRevision = Math.Max(_minRevision, minRevision);
            send = _send;
        }

        return send?.Invoke(minRevision) ?? Task.CompletedTask;
    }

    /// <summary>Sets the function that sends requests; null while there is no target.</summary>
    public void SetTarget(Func<long, Task>? send)
    {
        lock (_gate)
        {
            // One response from the new target answers all earlier requests.
            _unanswered = Math.Min(_unanswered, 1);
            _mustRepeat = _unanswered > 0;
            _send = send;
        }
    }

    /// <summary>Sends the unanswered requests again as one request. Call it when a new target is ready.</summary>
    public Task RepeatAsync()
    {
        Func<long, Task>? send;
        long minRevision;
        lock (_gate)
        {
            send = _mustRepeat ? _send : null;
            minRevision = _minRevision;
            _mustRepeat = false;
        }

        return send?.Invoke(minRevision) ?? Task.CompletedTask;
    }

    /// <summary>Called before a response is delivered.</summary>
    /// <param name="isProgress">Whether the response answers a request.</param>
    public void OnResponse(bool isProgress)
    {
        if (isProgress)
        {
            lock (_gate)
            {
                _unanswered = Math.Max(0, _unanswered - 1);
                _minRevision = _unanswered > 0 ? _minRevision : 0;
            }
        }
    }
}
