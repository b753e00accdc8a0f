using Vigil.Core;
using Xunit;

namespace Vigil.Tests.Impl.Core;

/// <summary>A manifest is taken at one moment and read later.</summary>
public sealed class ManifestTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_manifest_shows_the_state_at_its_time(bool compacts)
    {
        var store = new WatchableStore(new StoreOptions { Scale = StoreScale.Small });
        store.Put(new PutOp("k", "old"));
        store.GrantLease(7, 10);
        var before = store.Hash().Value.Hash;
        var manifest = store.Checkpoint();
        store.Put(new PutOp("k", "new"));
        store.Put(new PutOp("l", "new"));
        store.RevokeLease(7);
        if (compacts)
        {
            Assert.True(store.Compact(store.CurrentRevision).IsOk);
            Assert.False(store.Scrub(100));
        }

        var snapshot = manifest.ReadSnapshot();
        Assert.Equal(7, Assert.Single(snapshot.Leases).Id);
        var copy = new WatchableStore(snapshot);
        Assert.Equal((2, before), (copy.CurrentRevision, copy.Hash().Value.Hash));
    }

    [Fact]
    public void Each_backup_of_a_store_in_memory_leaves_no_garbage_behind()
    {
        var store = new WatchableStore();
        var value = Bytes.Wrap(new byte[store.Scale.GarbageBytes / 2]);
        for (var backup = 0; backup < 50; backup++)
        {
            // Every segment keeps a key, and has too little garbage to be worth compacting alone.
            store.Put(new PutOp($"kept {backup}", ""));
            store.Put(new PutOp("again", value));
            store.Checkpoint();
            Assert.True(store.Compact(store.CurrentRevision).IsOk);
            while (store.Scrub(100))
            {
            }
        }

        Assert.InRange(store.Segments.CountBytes().InMemory, value.Length, 2 * store.Scale.GarbageBytes);
    }

    [Fact]
    public void Writes_alone_free_the_segments_of_a_store_in_memory()
    {
        var store = new WatchableStore();
        var value = Bytes.Wrap(new byte[10_000]);
        for (var i = 0; i < 20_000; i++)
        {
            // Every segment keeps a key that is never written again.
            store.Put(new PutOp(i % 100 == 0 ? $"kept {i}" : "again", value));
            Assert.True(i % 50 != 49 || store.Compact(store.CurrentRevision).IsOk);
        }

        Assert.InRange(store.Segments.CountBytes().InMemory, 2_000_000, 6_000_000);
        Assert.All(store.Range(new RangeOp(KeyRange.All)).Value.Kvs, kv => Assert.Equal(value, kv.Value));
    }
}
