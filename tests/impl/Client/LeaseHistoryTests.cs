using Google.Protobuf;
using Vigil.Api;
using Vigil.Client;
using Vigil.Client.Leases;
using Xunit;

namespace Vigil.Tests.Impl.Client;

/// <summary>A renewal counts only if the store still has the writes that attached keys to the lease.</summary>
public sealed class LeaseHistoryTests
{
    private const long Id = 7;

    private readonly LeaseHistories _histories = new();
    private int _reads;

    public LeaseHistoryTests()
    {
        _histories.Record(new LeaseGrantRequest(), new LeaseGrantResponse { Header = At(5, epoch: 1) });
        _histories.Follow(Id, CancellationToken.None);
    }

    [Fact]
    public Task Another_cluster_loses_a_lease_without_keys() =>
        Assert.ThrowsAsync<StoreResetException>(() => RenewAsync(new() { ClusterId = 2, Revision = 9 }, kept: 9));

    [Fact]
    public async Task A_restart_keeps_the_lease_after_one_read()
    {
        Attach(At(6, epoch: 1));
        await RenewAsync(At(7, epoch: 2), kept: 6);
        await RenewAsync(At(8, epoch: 2), kept: 6);
        Assert.Equal(1, _reads);
    }

    [Fact]
    public async Task A_write_after_a_restore_does_not_hide_the_lost_one()
    {
        Attach(At(6, epoch: 1));
        Attach(At(100, epoch: 2));
        await Assert.ThrowsAsync<StoreResetException>(() => RenewAsync(At(100, epoch: 2), kept: 5));
    }

    private static ResponseHeader At(long revision, long epoch) =>
        new() { ClusterId = 1, Revision = revision, Epoch = epoch };

    private void Attach(ResponseHeader header) => _histories.Record(
        new PutRequest { Key = ByteString.CopyFromUtf8("claim"), Lease = Id }, new PutResponse { Header = header });

    /// <summary>Renews at a store that has the first epoch up to the revision <paramref name="kept"/>.</summary>
    private Task RenewAsync(ResponseHeader present, long kept) => _histories.VerifyAsync(Id, present, read =>
    {
        _reads++;
        return Task.FromResult(new RangeResponse { Header = present, ContainsSeen = read.SeenRevision <= kept });
    });
}
