using Vigil.Core;

namespace Vigil.Properties.Threads.Stores;

/// <summary>A store with two streams. Each stream has one synced watcher and nothing to read.</summary>
internal sealed class WatchedStore
{
    public WatchedStore()
    {
        Store.Flush();
        (Stream, Other) = (Store.OpenStream(), Store.OpenStream());
        Create(start: 0);
        TryRead();
        Other.Create(new WatchOptions { Range = KeyRange.Exact("b"), PrevKv = true });
        Other.TryRead(out _);
    }

    public WatchableStore Store { get; } = SmallStore.Create();

    public WatchStream Stream { get; }

    public WatchStream Other { get; }

    public long? Create(long start) => Stream.Create(
        new WatchOptions { Range = KeyRange.All, StartRevision = start, PrevKv = true, ProgressNotify = true });

    public string? TryRead()
    {
        if (!Stream.TryRead(out var response))
        {
            return null;
        }

        var events = response.Events.ToArray().Select(static change => $" {change.Kv} after {change.PrevKv}");
        return $"{response.Kind} for {response.WatchId} at {response.Revision}{string.Concat(events)}"
            + (response.CompactRevision > 0 ? $", compacted at {response.CompactRevision}" : "");
    }

    /// <summary>Installs the snapshot of a store that is one revision ahead. Only the writer may do so.</summary>
    public void Install() => Store.Install(BuildSnapshot());

    /// <summary>Builds the content of a store that is one revision ahead.</summary>
    public Keyspace BuildSnapshot()
    {
        var leader = new WatchableStore(Store.ReadSnapshot().Value, SmallStore.Options);
        leader.PutBoth("installed");
        return Store.Build(SnapshotImport.Of(leader.ReadSnapshot().Value, Store.Scale));
    }

    /// <summary>Loads the previous values that buffered events need, as is done before a file is deleted.</summary>
    public void LoadDeferredPairs() =>
        Store.Segments.FindDeferredPairs(new HashSet<long> { 1 }).ForEach(static pair => pair.Load(new ValueReader()));

    /// <summary>Reveals lost or repeated events, and dropped watchers.</summary>
    public List<string> WriteAndReadAll()
    {
        Store.Put(new PutOp("a", "last"));
        List<string> responses = [];
        while (TryRead() is { } response)
        {
            responses.Add(response);
        }

        return responses;
    }
}
