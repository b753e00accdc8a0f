using Microsoft.Coyote.Runtime;
using Vigil.Core;

namespace Vigil.Properties.Coyote;

/// <summary>The tier C programs: two to four tasks around one store, each with a handful of lock operations.</summary>
internal static class Programs
{
    /// <summary>Two writers, and a live watcher whose buffer holds one event.</summary>
    public static Func<ICoyoteRuntime, Task> PutAgainstNotify() => async runtime =>
    {
        var store = SmallStore.Create();
        using var stream = store.OpenStream();
        stream.Create(SmallStore.From(0));
        var reading = Task.Run(() => SmallStore.ReadAsync(stream, last: 4));
        var first = Task.Run(() => SmallStore.Put(store, "a", 2));
        var second = Task.Run(() => SmallStore.Put(store, "b", 1));
        await Task.WhenAll(new[] { first, second });
        var delivered = await reading;
        runtime.Assert(SmallStore.IsWhole(delivered, 2, 4), $"delivered {string.Join(' ', delivered)}, not 2 to 4");
    };

    /// <summary>A watcher reads history step by step while writes continue.</summary>
    public static Func<ICoyoteRuntime, Task> MoveAgainstNotify() => async runtime =>
    {
        var store = SmallStore.Create();
        SmallStore.Put(store, "a", 2);
        using var stream = store.OpenStream();
        stream.Create(SmallStore.From(2));
        var reading = Task.Run(() => SmallStore.ReadAsync(stream, last: 5));
        var writing = Task.Run(() => SmallStore.Put(store, "b", 2));
        await writing;
        var delivered = await reading;
        runtime.Assert(SmallStore.IsWhole(delivered, 2, 5), $"delivered {string.Join(' ', delivered)}, not 2 to 5");
    };

    /// <summary>
    /// A watcher that starts at the current revision is created during a write: it either delivers the write or is
    /// created after it (etcd #20655).
    /// </summary>
    public static Func<ICoyoteRuntime, Task> CreateAgainstPut() => async runtime =>
    {
        var store = SmallStore.Create();
        using var stream = store.OpenStream();
        var writing = Task.Run(() => SmallStore.Put(store, "a", 1));
        var creating = Task.Run(() => stream.Create(SmallStore.From(0)));
        await Task.WhenAll(new Task[] { writing, creating });
        var isCreated = stream.TryRead(out var created);
        runtime.Assert(
            isCreated && created.Kind == WatchResponseKind.Created, "the first response is not the creation");
        var isDelivered = stream.TryRead(out var events) && events.Kind == WatchResponseKind.Events;
        runtime.Assert(
            isDelivered == (created.Revision < 2), $"created at {created.Revision}, delivered 2: {isDelivered}");
    };

    /// <summary>A watcher is canceled while a write is delivered and a reader reads.</summary>
    public static Func<ICoyoteRuntime, Task> CancelAgainstSend() => async runtime =>
    {
        var store = SmallStore.Create();
        using var stream = store.OpenStream();
        var id = stream.Create(SmallStore.From(0)) ?? throw new InvalidOperationException("The watcher was refused.");
        var reading = Task.Run(() => SmallStore.ReadAsync(stream, last: long.MaxValue));
        var writing = Task.Run(() => SmallStore.Put(store, "a", 2));
        var canceling = Task.Run(() => stream.Cancel(id));
        await Task.WhenAll(new Task[] { writing, canceling });
        var delivered = await reading;
        runtime.Assert(delivered[^1] == 0, "the last response is the cancellation");
        runtime.Assert(!stream.TryRead(out _), "nothing is delivered after the cancellation");
        runtime.Assert(store.ReadStats().SyncedWatchers == 0, "a cancelled watcher is in no group");
    };

    /// <summary>History is compacted while a watcher reads it.</summary>
    public static Func<ICoyoteRuntime, Task> CompactAgainstSync() => async runtime =>
    {
        var store = SmallStore.Create();
        SmallStore.Put(store, "a", 4);
        using var stream = store.OpenStream();
        stream.Create(SmallStore.From(2));
        var reading = Task.Run(() => SmallStore.ReadAsync(stream, last: 5));
        var compacting = Task.Run(() => store.Compact(4));
        await compacting;
        var delivered = await reading;
        if (delivered[^1] > 0)
        {
            runtime.Assert(SmallStore.IsWhole(delivered, 2, 5), $"delivered {string.Join(' ', delivered)}, not 2 to 5");
            return;
        }

        runtime.Assert(delivered[^1] == -4, $"canceled with {-delivered[^1]}, compacted at 4");
        delivered.RemoveAt(delivered.Count - 1);
        runtime.Assert(
            delivered.Count <= 2 && SmallStore.IsWhole(delivered, 2, 1 + delivered.Count), "what came before is whole");
    };

    /// <summary>Keys are written, compacted and moved to other segments between the steps of a range.</summary>
    public static Func<ICoyoteRuntime, Task> CompactAgainstRange() => async runtime =>
    {
        var store = new WatchableStore(new StoreOptions { Scale = StoreScale.Small });
        PutAll("old");
        var writing = Task.Run(() =>
        {
            store.Compact(PutAll("new"));
            store.Scrub(100);
        });
        var range = await Task.Run(() => store.Range(new RangeOp(KeyRange.All)).Value);
        await writing;
        var read = $"{range.Count}: {string.Join(' ', range.Kvs.Select(kv => kv.Value))} at {range.Revision}";
        runtime.Assert(read is "3: old old old at 2" or "3: new new new at 3", $"read {read}");

        long PutAll(string value) =>
            store.Txn(new TxnOp([], [new PutOp("a", value), new PutOp("b", value), new PutOp("c", value)], []))
                .Value.Revision;
    };

    /// <summary>Progress is requested while writes are delivered.</summary>
    public static Func<ICoyoteRuntime, Task> ProgressAgainstPut() => async runtime =>
    {
        var store = SmallStore.Create();
        using var stream = store.OpenStream();
        stream.Create(SmallStore.From(0));
        var writing = Task.Run(() => SmallStore.Put(store, "a", 2));
        var asking = Task.Run(stream.RequestProgress);
        var delivered = 1L;
        var covered = 0L;
        while (delivered < 3 || covered == 0)
        {
            _ = await stream.WaitToReadAsync(CancellationToken.None);
            while (stream.TryRead(out var response))
            {
                if (response.Kind == WatchResponseKind.Progress)
                {
                    covered = response.Revision;
                    runtime.Assert(delivered >= covered, $"progress says {covered}, delivered up to {delivered}");
                }
                else if (response.Kind == WatchResponseKind.Events)
                {
                    delivered = response.Events.Span[^1].Revision.Main;
                }
            }
        }

        await Task.WhenAll(new[] { writing, asking });
    };
}
