using Vigil.Core;
using Vigil.Model;
using Vigil.Sim.Harness;
using Vigil.Sim.Suites;

namespace Vigil.Properties.Sequential.Targets;

/// <summary>Calls a <see cref="WatchableStore"/> and two of its streams. Every task completes synchronously.</summary>
internal sealed class CoreTarget(SequentialCase test, ModelStore model, List<object> usedOptions) : Target
{
    private WatchableStore _store = new(test.ToStoreOptions());

    /// <summary>The state at the last restart, and the number of requests before it.</summary>
    private (StoreSnapshot Snapshot, int Requests) _saved = (new WatchableStore().ReadSnapshot().Value, 0);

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
        var original = _store;
        _store = original.Copy(original.Options);
        RequireSame(original, _store, "a snapshot");
        RequireSame(original, Replay(), "an earlier snapshot and the later commands");
        _saved = (_store.ReadSnapshot().Value, History.Requests.Count);
        return DisconnectAsync();
    }

    /// <summary>The store has no clock, so this method does the work of the server's progress timer.</summary>
    public override Task WaitAsync(int seconds)
    {
        Streams.ForEach(reader => reader.Stream.NotifyProgress());
        return Task.CompletedTask;
    }

    private static void RequireSame(WatchableStore original, WatchableStore copy, string source)
    {
        var before = (Hash: original.Hash().Value, Leases: original.ListLeases().Count);
        var after = (Hash: copy.Hash().Value, Leases: copy.ListLeases().Count);
        var difference =
            after.Hash != before.Hash ? $"the hash {after.Hash:x8} instead of {before.Hash:x8}"
            : after.Leases != before.Leases ? $"{after.Leases} leases instead of {before.Leases}"
            : null;
        if (difference is not null)
        {
            throw new BrokenException($"The store from {source} has {difference}.");
        }
    }

    private static StoreCommand? ToCommand(Request request) => request switch
    {
        KvRequest write and not RangeRequest => new WriteCommand(write.ToOp()),
        CompactRequest compact => new CompactCommand(compact.Revision),
        LeaseGrantRequest grant => new GrantLeaseCommand(grant.Id, grant.Seconds),
        LeaseRevokeRequest revoke => new RevokeLeaseCommand(revoke.Id),
        _ => null,
    };

    /// <summary>Does what a replica does that receives a snapshot and then a log.</summary>
    private WatchableStore Replay()
    {
        var replica = new WatchableStore(_saved.Snapshot, _store.Options);
        foreach (var command in History.Requests.Skip(_saved.Requests).Select(ToCommand).OfType<StoreCommand>())
        {
            replica.Apply(StoreCommand.Parse(command.ToBytes()));
        }

        return replica;
    }
}
