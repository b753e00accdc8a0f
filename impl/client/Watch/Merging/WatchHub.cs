using Vigil.Seams;

namespace Vigil.Client.Merging;

/// <summary>The shared server watches of a client. Thread-safe.</summary>
internal sealed class WatchHub(
    Func<ClientWatchOptions, long, IWatchSource> open,
    VigilClientOptions bounds,
    ISpawner spawner) : IAsyncDisposable
{
    /// <summary>Guards the list, the shared watches and their subscriptions.</summary>
    private readonly object _gate = new();
    private readonly List<SharedWatch> _shared = [];

    /// <summary>The number of shared watches.</summary>
    public int Count
    {
        get
        {
            lock (_gate)
            {
                return _shared.Count;
            }
        }
    }

    /// <summary>How often a consumer joined a shared watch, and how often one was too slow to stay on it.</summary>
    public (long Joined, long Full) Totals { get; private set; }

    /// <summary>
    /// Joins a shared watch that has not advanced beyond <paramref name="next"/>; returns null if there is none.
    /// </summary>
    public (SharedWatch Watch, Subscription Subscription)? TryJoin(ClientWatchOptions wanted, long next)
    {
        lock (_gate)
        {
            foreach (var shared in _shared)
            {
                if (shared.Covers(wanted) && (shared.Next <= next))
                {
                    Totals = (Totals.Joined + 1, Totals.Full);
                    return (shared, shared.Join(wanted, next, bounds));
                }
            }

            return null;
        }
    }

    /// <summary>
    /// Joins like <see cref="TryJoin"/>; if no shared watch covers the range, starts one that others can join.
    /// </summary>
    public (SharedWatch Watch, Subscription Subscription)? JoinOrBegin(ClientWatchOptions wanted, long next)
    {
        lock (_gate)
        {
            if (TryJoin(wanted, next) is { } joined)
            {
                return joined;
            }

            if (_shared.Exists(shared => shared.Covers(wanted)))
            {
                // The existing watch is ahead: the caller must catch up with it first.
                return null;
            }

            // Filters are applied for each consumer; the server sends everything that any of them may need.
            var options = wanted with { NoPut = false, NoDelete = false, ProgressNotify = true, CreatedNotify = false };
            var begun = new SharedWatch(options, shared => open(shared, next), _gate);
            var subscription = begun.Join(wanted, next, bounds);
            Start(begun);
            return (begun, subscription);
        }
    }

    /// <summary>Takes the oldest buffered response of a consumer; null if there is none.</summary>
    public (Api.WatchResponse? Response, long Next, bool IsOver) Take(Subscription subscription)
    {
        lock (_gate)
        {
            var response = subscription.Take();
            var isOver = subscription.IsOver && response is null;
            Totals = (Totals.Joined, Totals.Full + (isOver && subscription.IsFull ? 1 : 0));
            return (response, subscription.Next, isOver);
        }
    }

    /// <summary>Waits until there is a response to take, or the subscription has ended.</summary>
    /// <returns>False if the wait was canceled.</returns>
    public async Task<bool> WaitAsync(Subscription subscription, CancellationToken cancellationToken)
    {
        TaskCompletionSource? reader;
        lock (_gate)
        {
            reader = subscription.Await();
        }

        if (reader is null)
        {
            return !cancellationToken.IsCancellationRequested;
        }

        await using var registration = cancellationToken.Register(() => reader.TrySetResult());
        await reader.Task;
        return !cancellationToken.IsCancellationRequested;
    }

    /// <summary>Records a progress request, and the lowest revision that its response can have.</summary>
    public void Want(Subscription subscription, ProgressRequest request)
    {
        lock (_gate)
        {
            subscription.Requests.Add(request);
            request.MinRevision = subscription.Next - 1;
        }
    }

    /// <summary>Ends all shared watches, and waits until they have ended.</summary>
    public async ValueTask DisposeAsync()
    {
        List<SharedWatch> all;
        lock (_gate)
        {
            all = [.. _shared];
        }

        foreach (var shared in all)
        {
            shared.End();
            await shared.Pump;
        }
    }

    private void Start(SharedWatch shared)
    {
        _shared.Add(shared);
        shared.Pump = spawner.Spawn("client.shared-watch", () => RunAsync(shared));
    }

    private async Task RunAsync(SharedWatch shared)
    {
        await shared.RunAsync();
        lock (_gate)
        {
            _shared.Remove(shared);
        }
    }
}
