using Vigil.Core;
using Xunit;

namespace Vigil.Tests.Impl.Core;

/// <summary>
/// A lease's id can be granted again; a late revocation of the earlier grant must not revoke the new one.
/// </summary>
public sealed class LeaseGrantTests
{
    [Fact]
    public void Revoking_an_earlier_grant_does_not_revoke_a_later_one()
    {
        var store = new WatchableStore();
        var first = store.GrantLease(7, 10).Value.Lease;
        Assert.True(store.RevokeLease(7).IsOk);
        var second = store.GrantLease(7, 10).Value.Lease;
        Assert.Equal((1, 2), (first.Grant, second.Grant));
        Assert.Equal(StoreError.LeaseNotFound, store.RevokeLease(7, first.Grant).Error);
        Assert.NotNull(store.FindLease(7));
        Assert.True(store.RevokeLease(7, second.Grant).IsOk);
        Assert.Null(store.FindLease(7));
    }

    /// <summary>Otherwise members restored from a snapshot would number grants differently from the others.</summary>
    [Fact]
    public void A_restored_store_continues_the_numbering_of_grants()
    {
        var store = new WatchableStore();
        Assert.True(store.GrantLease(1, 10).IsOk && store.GrantLease(2, 10).IsOk && store.RevokeLease(2).IsOk);
        byte[] bytes = [.. SnapshotFormat.Write(store.ReadSnapshot().Value).SelectMany(chunk => chunk.ToArray())];
        var copy = new WatchableStore(SnapshotFormat.Read(bytes));
        Assert.Equal(1, copy.FindLease(1)?.Grant);
        Assert.Equal(3, copy.GrantLease(2, 10).Value.Lease.Grant);
    }
}
