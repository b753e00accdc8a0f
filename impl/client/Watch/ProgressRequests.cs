using Vigil.Api;

namespace Vigil.Client;

/// <summary>Keeps progress requests until they are answered, while a watch changes its source. Thread-safe.</summary>
/// <remarks>The reader of the watch sets the target. Any thread may request progress.</remarks>
internal sealed class ProgressRequests
{
    private readonly object _gate = new();
    private readonly List<ProgressRequest> _unanswered = [];
    private Action<ProgressRequest>? _send;

    /// <summary>Sends a request to the current target, if there is a target.</summary>
    public void Add(ProgressRequest request)
    {
        Action<ProgressRequest>? send;
        lock (_gate)
        {
            _unanswered.Add(request);
            send = _send;
        }

        send?.Invoke(request);
    }

    /// <summary>Sets the function that sends requests, and passes the unanswered requests to it.</summary>
    /// <param name="send">Null while there is no target.</param>
    public void SetTarget(Action<ProgressRequest>? send)
    {
        ProgressRequest[] unanswered;
        lock (_gate)
        {
            (_send, unanswered) = (send, [.. _unanswered]);
        }

        foreach (var request in unanswered)
        {
            send?.Invoke(request);
        }
    }

    /// <summary>Forgets the requests that a response answers, and returns their number.</summary>
    public int Answer(WatchResponse response)
    {
        if (!response.IsProgressNotify)
        {
            return 0;
        }

        lock (_gate)
        {
            return _unanswered.RemoveAll(request => request.IsAnsweredBy(response.Header.Revision));
        }
    }
}
