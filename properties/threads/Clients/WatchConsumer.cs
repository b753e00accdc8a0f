using Vigil.Client;
using Vigil.Model;
using Vigil.Sim.Harness;

namespace Vigil.Properties.Threads.Clients;

/// <summary>Reads a watch of all keys in the background, and has the model check its responses.</summary>
internal sealed class WatchConsumer : IDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly WatchOutage _outage = new(TimeProvider.System);
    private readonly WatchHandle _watch;
    private readonly Lazy<Task> _reading;
    private readonly long _start;
    private readonly List<Api.WatchResponse> _responses = [];
    private volatile bool _awaitsProgress;

    public WatchConsumer(Func<ClientWatchOptions, CancellationToken, WatchHandle> watch, ClientWatchOptions options)
    {
        (_watch, _start) = (watch(options with { Health = _outage }, _stop.Token), options.StartRevision);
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
    public void AssertCaughtUp(ModelStore store)
    {
        if (!_reading.IsValueCreated)
        {
            return;
        }

        var reading = _reading.Value;
        Assert.False(reading.IsFaulted, $"{reading.Exception?.InnerException}");
        Assert.True(reading.IsCompleted == _stop.IsCancellationRequested, $"The reader is {reading.Status}.");
        var watch = store.Check(_start, _responses.Select(WatchMapping.ToModel));
        if (!reading.IsCompleted)
        {
            watch.Idle(store);
            Assert.False(_awaitsProgress, "A progress request was lost.");
            Assert.False(_outage.IsActive, "The watch still counts as interrupted.");
        }
    }

    private async Task ReadAsync()
    {
        await foreach (var response in _watch)
        {
            _responses.Add(response);
            if (response.IsProgressNotify)
            {
                _awaitsProgress = false;
            }
        }
    }
}
