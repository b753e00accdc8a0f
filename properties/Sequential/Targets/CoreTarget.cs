using Vigil.Core;
using Vigil.Model;
using Vigil.Sim.Harness.Checks;

namespace Vigil.Properties.Sequential.Targets;

/// <summary>Calls a <see cref="WatchableStore"/> and two of its streams. Every task completes synchronously.</summary>
internal sealed class CoreTarget(SequentialCase test, ModelHistory model, List<object> usedOptions) : Target
{
    private WatchableStore _store = new(test.ToStoreOptions());

    public override WatchableStore Store => _store;

    private List<CoreReader> Streams => [.. Readers.Cast<CoreReader>()];

    public override Task OpenAsync()
    {
        usedOptions.Add(_store.Options);
        Readers.Add(new CoreReader(this, model, usedOptions, borrows: false));
        Readers.Add(new CoreReader(this, model, usedOptions, borrows: true));
        return Task.CompletedTask;
    }

    public override Task<Response> SendAsync(Request request) => Task.FromResult(CoreCalls.Send(_store, request));

    public override Task WatchAsync(ExpectedWatch watch)
    {
        Streams[watch.Settings.Borrows ? 1 : 0].Create(watch);
        return Task.CompletedTask;
    }

    public override Task CancelAsync(Step.Cancel step)
    {
        Streams.ForEach(stream => stream.Cancel(step));
        return Task.CompletedTask;
    }

    public override Task RestartAsync()
    {
        var hash = _store.Hash().Value;
        _store = CoreCalls.Copy(_store);
        return _store.Hash().Value == hash
            ? DisconnectAsync()
            : throw new BrokenException("A store and the store from its snapshot have different hashes.");
    }

    /// <summary>The store has no clock, so this method does the work of the server's progress timer.</summary>
    public override Task WaitAsync(int seconds)
    {
        _store.Streams.ToList().ForEach(stream => stream.NotifyProgress());
        return Task.CompletedTask;
    }
}
