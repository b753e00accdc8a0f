using Grpc.Core;
using Vigil.Api;
using Vigil.Seams;

namespace Vigil.Client.Merging;

/// <summary>
/// A server watch that several consumers share. Ends with the last of them, or with the server watch.
/// </summary>
/// <remarks>
/// A consumer can only join from a revision that is not below <see cref="Next"/>, because delivered events are not
/// kept. Each response is delivered to all consumers, and <see cref="Next"/> advanced, in one step, so nobody can
/// join in between. Uses the hub's lock. Source: the idea of etcd's <c>proxy/grpcproxy/watch_broadcast.go</c>.
/// </remarks>
internal sealed class SharedWatch : IWatchHealth
{
    private readonly ClientWatchOptions _options;
    private readonly IWatchSource _source;
    private readonly object _gate;
    private readonly List<Subscription> _subscriptions = [];
    private readonly CancellationTokenSource _end = new();

    public SharedWatch(ClientWatchOptions options, Func<ClientWatchOptions, IWatchSource> open, object gate)
    {
        _options = options with { Health = this };
        _gate = gate;
        _source = open(_options);
    }

    /// <summary>Completes when the server watch has ended and all consumers were notified.</summary>
    public Task Pump { get; set; } = Task.CompletedTask;

    /// <summary>
    /// The first revision that was not read from the server. A response that was read but not yet delivered is below
    /// it, and so below the start of any consumer that joins.
    /// </summary>
    public long Next => _source.Next;

    /// <summary>True once no consumer can join any more.</summary>
    public bool IsOver { get; private set; }

    /// <summary>Whether this watch delivers everything that <paramref name="wanted"/> requests.</summary>
    public bool Covers(ClientWatchOptions wanted) =>
        !IsOver
        && _options.Range.Covers(wanted.Range)
        && (_options.PrevKv || !wanted.PrevKv)
        && (_options.RequireLeader || !wanted.RequireLeader);

    /// <summary>Adds a consumer; the caller holds the lock and has checked that it may join.</summary>
    public Subscription Join(ClientWatchOptions wanted, long from, VigilClientOptions bounds)
    {
        Invariant.Holds(!IsOver, "A watch that has ended was joined.");
        var subscription = new Subscription(wanted, from, bounds);
        _subscriptions.Add(subscription);
        return subscription;
    }

    /// <summary>Removes a consumer; the last one ends the server watch.</summary>
    public void Leave(Subscription subscription)
    {
        bool isLast;
        lock (_gate)
        {
            _subscriptions.Remove(subscription);
            isLast = _subscriptions.Count == 0;
            IsOver |= isLast;
        }

        if (isLast)
        {
            _end.Cancel();
        }
    }

    public void End() => _end.Cancel();

    public void RequestProgress(ProgressRequest request) => _source.RequestProgress(request);

    /// <inheritdoc/>
    public void Interrupted(Exception? cause) => ListHealth().ForEach(health => health.Interrupted(cause));

    /// <inheritdoc/>
    /// <remarks>
    /// The server watch has verified only its own mark. A consumer that this mark doesn't cover may have lost its
    /// position in a reset, so it must verify that position on a server watch of its own.
    /// </remarks>
    public void Connected()
    {
        List<Subscription> unverified;
        lock (_gate)
        {
            unverified = _subscriptions.FindAll(one => !_source.Store.Covers(Next, one.Origin, one.Next));
            unverified.ForEach(static subscription => subscription.IsOver = true);
            _subscriptions.RemoveAll(unverified.Contains);
        }

        unverified.ForEach(static subscription => subscription.Wake());
        ListHealth().ForEach(static health => health.Connected());
    }

    /// <summary>Delivers the server's responses until the watch ends or no consumer is left.</summary>
    public async Task RunAsync()
    {
        try
        {
            await foreach (var response in _source.ReadAllAsync(_end.Token))
            {
                Deliver(response);
            }
        }
        catch (Exception e) when (e is RpcException or WatchCanceledException or OperationCanceledException)
        {
            // Either no consumer is left, or each one continues on its own server watch, where the failure occurs
            // again and is reported.
        }
        finally
        {
            EndAll();
        }
    }

    private List<IWatchHealth> ListHealth()
    {
        lock (_gate)
        {
            return [.. _subscriptions.Select(static subscription => subscription.Health).OfType<IWatchHealth>()];
        }
    }

    private void Deliver(WatchResponse response)
    {
        var wakes = new List<Subscription>();
        lock (_gate)
        {
            for (var i = _subscriptions.Count - 1; i >= 0; i--)
            {
                if (_subscriptions[i].Offer(response))
                {
                    wakes.Add(_subscriptions[i]);
                }

                if (_subscriptions[i].IsOver)
                {
                    // Its buffer is full: it continues on its own server watch.
                    _subscriptions.RemoveAt(i);
                }
            }
        }

        wakes.ForEach(subscription => subscription.Wake());
    }

    private void EndAll()
    {
        List<Subscription> ended;
        lock (_gate)
        {
            IsOver = true;
            ended = [.. _subscriptions];
            ended.ForEach(subscription => subscription.IsOver = true);
        }

        ended.ForEach(subscription => subscription.Wake());
    }
}
