using Vigil.Model;

namespace Vigil.Properties.Threads;

/// <summary>The model of a store in which every write puts a=x. Tests consult it while no thread is running.</summary>
internal static class PutHistory
{
    public static ModelStore Of(long revision, params IEnumerable<long> compactions)
    {
        var store = new ModelStore();
        while (store.Revision < revision)
        {
            store.Apply(new PutRequest(Blob.Utf8("a"), Blob.Utf8("x")));
        }

        foreach (var compaction in compactions)
        {
            store.Apply(new CompactRequest(compaction));
        }

        return store;
    }

    /// <summary>Checks the responses of a watch of all keys, and returns the watch after them.</summary>
    public static WatchChecker Check(this ModelStore store, long start, IEnumerable<WatchResponse> responses) =>
        responses.Aggregate(
            new WatchChecker(new WatchRequest(KeyRange.All) { StartRevision = start, Resync = true }),
            (watch, response) => watch.Check(response, store));
}
