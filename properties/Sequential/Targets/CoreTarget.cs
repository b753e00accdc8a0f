using Vigil.Core;
using Vigil.Model;
using Vigil.Sim.Harness;
using Vigil.Sim.Suites;

namespace Vigil.Properties.Sequential.Targets;

/// <summary>Calls a <see cref="WatchableStore"/> and two of its streams. Every task completes synchronously.</summary>
internal sealed class CoreTarget(SequentialCase test, ModelStore model, List<object> usedOptions) : Target
{
    private WatchableStore _store = new(test.ToStoreOptions());

    /// <summary>Above the IDs that a stream assigns.</summary>
    private long _chosenId = 1_000_000;

    public override WatchableStore Store => _store;

    private List<CoreReader> Streams => [.. Readers.Cast<CoreReader>()];

    public override Task OpenAsync()
    {
        usedOptions.Add(_store.Options);
        Readers.Add(new CoreReader(this, model, usedOptions, borrows: false));
        Readers.Add(new CoreReader(this, model, usedOptions, borrows: true));
        return Task.CompletedTask;
    }

    public override Task<Response> SendAsync(Request request) => Task.FromResult(_store.Send(request));

    public override Task WatchAsync(WatchRequest request, Step.Watch step)
    {
        Streams[step.Borrows ? 1 : 0].Create(request with { WatchId = step.ChoosesId ? ++_chosenId : 0 });
        return Task.CompletedTask;
    }

    public override Task CancelAsync(Step.Cancel step)
    {
        Streams.ForEach(reader => step.Select(reader.Stream.Watches).ForEach(one => reader.Stream.Cancel(one.Id)));
        return Task.CompletedTask;
    }

    public override Task RestartAsync()
    {
        var before = (Hash: _store.Hash().Value, Leases: _store.ListLeases().Count);
        _store = _store.Copy(_store.Options);
        var after = (Hash: _store.Hash().Value, Leases: _store.ListLeases().Count);
        var difference =
            after.Hash != before.Hash ? $"the hash {after.Hash:x8} instead of {before.Hash:x8}"
            : after.Leases != before.Leases ? $"{after.Leases} leases instead of {before.Leases}"
            : null;
        return difference is null
            ? DisconnectAsync()
            : throw new BrokenException($"The store from a snapshot has {difference}.");
    }

    /// <summary>The store has no clock, so this method does the work of the server's progress timer.</summary>
    public override Task WaitAsync(int seconds)
    {
        Streams.ForEach(reader => reader.Stream.NotifyProgress());
        return Task.CompletedTask;
    }
}
