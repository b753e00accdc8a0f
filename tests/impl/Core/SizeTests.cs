using Vigil.Core;
using Xunit;

namespace Vigil.Tests.Impl.Core;

/// <summary>The size that a store reports, which the quota limits and no snapshot may exceed.</summary>
public sealed class SizeTests
{
    /// <summary>The header and the padding of a snapshot.</summary>
    private const long HeadBytes = 1024;

    [Fact]
    public void A_snapshot_is_no_larger_than_the_reported_size()
    {
        var store = new WatchableStore();
        for (var round = 0; round < 2; round++)
        {
            for (var key = 0; key < 50; key++)
            {
                Assert.True(store.Put(new PutOp($"k{key}", new string('v', 10_000 + key))).IsOk);
            }
        }

        CheckSize(store);
        Assert.True(store.Compact(store.CurrentRevision).IsOk);
        while (store.Scrub(1000))
        {
            CheckSize(store);
        }

        CheckSize(store);
        Assert.InRange(store.SizeBytes, 50 * 10_000, 52 * 10_000);
        for (var key = 0; key < 50; key++)
        {
            Assert.True(store.DeleteRange(new DeleteRangeOp(KeyRange.Exact($"k{key}"))).IsOk);
        }

        Assert.True(store.Compact(store.CurrentRevision).IsOk);
        while (store.Scrub(1000))
        {
            CheckSize(store);
        }

        // The last tombstone stays, without its previous pair.
        Assert.InRange(store.SizeBytes, 1, 250);
    }

    [Fact]
    public void Leases_count_towards_the_size_until_they_are_revoked()
    {
        var store = new WatchableStore();
        for (var id = 1; id <= 1000; id++)
        {
            Assert.True(store.GrantLease(id, 60).IsOk);
        }

        CheckSize(store);
        Assert.True(store.SizeBytes >= 1000 * 24);
        for (var id = 1; id <= 1000; id++)
        {
            Assert.True(store.RevokeLease(id).IsOk);
        }

        Assert.Equal(0, store.SizeBytes);
    }

    private static void CheckSize(WatchableStore store)
    {
        var bytes = SnapshotFormat.SizeOf(store.ReadSnapshot().Value);
        Assert.True(bytes <= store.SizeBytes + HeadBytes, $"{bytes} bytes, and {store.SizeBytes} are counted");
    }
}
