using Vigil.Client;

namespace Vigil.Properties.Threads.Clients;

/// <summary>Reads a watch of all keys in the background, and checks that no revision is lost or repeated.</summary>
internal sealed class WatchConsumer : IDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly WatchOutage _outage = new(TimeProvider.System);
    private readonly WatchHandle _watch;
    private readonly Lazy<Task> _reading;
    private long _delivered = 1;
    private volatile bool _awaitsProgress;

    public WatchConsumer(Func<ClientWatchOptions, CancellationToken, WatchHandle> watch, ClientWatchOptions options)
    {
        _watch = watch(options with { Health = _outage }, _stop.Token);
        _reading = new Lazy<Task>(() => Task.Run(ReadAsync));
    }

    public void Start() => _ = _reading.Value;

    public Task RequestProgressAsync()
    {
        _awaitsProgress = true;
        return _watch.RequestProgressAsync().MustSucceedAsync();
    }

    public void Dispose() => _stop.Cancel();

    /// <summary>Checks the consumer while no thread is running.</summary>
    public void AssertCaughtUp(long revision)
    {
        if (!_reading.IsValueCreated)
        {
            return;
        }

        var reading = _reading.Value;
        Assert.False(reading.IsFaulted, $"{reading.Exception?.InnerException}");
        Assert.True(reading.IsCompleted == _stop.IsCancellationRequested, $"The reader is {reading.Status}.");
        if (!reading.IsCompleted)
        {
            Assert.True(_delivered == revision, $"The watch is stuck at revision {_delivered} of {revision}.");
            Assert.False(_awaitsProgress, "A progress request was lost.");
            Assert.False(_outage.IsActive, "The watch still counts as interrupted.");
        }
    }

    private async Task ReadAsync()
    {
        await foreach (var response in _watch)
        {
            if (response.Created || response.Snapshot is not null)
            {
                Assert.InRange(response.Header.Revision, _delivered, long.MaxValue);
                _delivered = response.Snapshot?.Kvs[0].ModRevision ?? response.Header.Revision;
                continue;
            }

            foreach (var change in response.Events)
            {
                Assert.Equal(++_delivered, change.Kv.ModRevision);
            }

            if (response.IsProgressNotify)
            {
                Assert.Equal(_delivered, response.Header.Revision);
                _awaitsProgress = false;
            }
        }
    }
}
