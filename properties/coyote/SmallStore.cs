using Vigil.Core;

namespace Vigil.Properties.Coyote;

/// <summary>A store with the smallest possible buffers.</summary>
internal static class SmallStore
{
    public static WatchableStore Create() => new(new StoreOptions
    {
        BufferEventsMax = 1,
        BatchEventsMax = 1,
        SyncRevisionsMax = 1,
        ScrubRevisionsMax = 1,
        Scale = StoreScale.Small,
    });

    public static WatchOptions From(long revision) =>
        new() { Range = KeyRange.All, StartRevision = revision };

    public static void Put(WatchableStore store, string key, int times)
    {
        for (var i = 0; i < times; i++)
        {
            _ = store.Put(new PutOp(key, "v")).Value;
        }
    }
}
