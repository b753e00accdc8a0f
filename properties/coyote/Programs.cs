using Microsoft.Coyote.Runtime;
using Vigil.Core;

namespace Vigil.Properties.Coyote;

/// <summary>Small fixed programs, each of which gets many more interleavings than a generated case.</summary>
internal static class Programs
{
    /// <summary>A watcher is canceled while a write is delivered and a reader reads.</summary>
    public static Func<ICoyoteRuntime, Task> CancelAgainstSend() => async runtime =>
    {
        var store = SmallStore.Create();
        using var stream = store.OpenStream();
        var id = stream.Create(SmallStore.From(0)) ?? throw new InvalidOperationException("The watcher was refused.");
        var reading = Task.Run(() => ReadUntilCanceledAsync(stream));
        var writing = Task.Run(() => SmallStore.Put(store, "a", 2));
        var canceling = Task.Run(() => stream.Cancel(id));
        await Task.WhenAll(new Task[] { writing, canceling });
        runtime.Assert(await reading == 0, "the last response is the cancellation");
        runtime.Assert(
            store.ReadStats().SyncedWatchers == 0 && !stream.TryRead(out _),
            "a cancelled watcher is in no group, and nothing is delivered after the cancellation");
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

    /// <returns>The compacted revision in the cancellation; null if the stream was closed first.</returns>
    private static async Task<long?> ReadUntilCanceledAsync(WatchStream stream)
    {
        while (await stream.WaitToReadAsync(CancellationToken.None))
        {
            while (stream.TryRead(out var response))
            {
                if (response.Kind == WatchResponseKind.Canceled)
                {
                    return response.CompactRevision;
                }
            }
        }

        return null;
    }
}
