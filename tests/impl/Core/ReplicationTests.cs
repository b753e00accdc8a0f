using System.IO.Compression;
using Microsoft.Extensions.Time.Testing;
using Vigil.Core;
using Xunit;

namespace Vigil.Tests.Impl.Core;

/// <summary>The public API of the core is enough to save a store and to replicate it.</summary>
public sealed class ReplicationTests
{
    [Fact]
    public void A_snapshot_loads_from_a_stream_without_a_length()
    {
        var store = new WatchableStore();
        store.Put(new PutOp("large", new byte[200_000]));
        using var zipped = new MemoryStream();
        using (var target = new GZipStream(zipped, CompressionMode.Compress, leaveOpen: true))
        {
            store.ReadSnapshot().Value.Save(target);
        }

        zipped.Position = 0;
        using var source = new GZipStream(zipped, CompressionMode.Decompress);

        Assert.Equal(store.Hash().Value, new WatchableStore(StoreSnapshot.Load(source)).Hash().Value);
    }

    [Fact]
    public void A_snapshot_loads_from_the_position_of_its_stream_and_only_whole()
    {
        using var file = new MemoryStream();
        file.Write("header"u8);
        new WatchableStore().ReadSnapshot().Value.Save(file);

        file.Position = "header".Length;
        Assert.Equal(1, StoreSnapshot.Load(file).Revision);
        foreach (var length in (long[])[file.Length - 1, 100, "header".Length])
        {
            file.SetLength(length);
            file.Position = "header".Length;
            Assert.Throws<InvalidDataException>(() => StoreSnapshot.Load(file));
        }
    }

    [Fact]
    public void The_lease_that_a_leader_finds_expired_ends_on_every_replica()
    {
        var time = new FakeTimeProvider();
        WatchableStore[] stores = [new(), new()];
        var lessors = Array.ConvertAll(stores, store => new Lessor(store, time));
        Replicate(new GrantLeaseCommand(Id: 7, Seconds: 5));
        Replicate(new WriteCommand(new PutOp("owner", "a") { Lease = 7 }));
        time.Advance(TimeSpan.FromSeconds(4));
        Assert.Equal(5, lessors[0].KeepAlive(7));
        time.Advance(TimeSpan.FromSeconds(4));
        Assert.Empty(lessors[0].TakeExpired(leasesMax: 10));

        time.Advance(lessors[0].UntilDue()!.Value);
        Replicate(Assert.Single(lessors[0].TakeExpired(leasesMax: 10)));

        Assert.All(stores, static store => Assert.Empty(store.Range(new RangeOp("owner")).Value.Kvs));
        Assert.All(lessors, static lessor => Assert.Null(lessor.UntilDue()));

        void Replicate(StoreCommand command) => Assert.All(
            lessors, one => Assert.Equal(StoreError.None, one.Apply(StoreCommand.Parse(command.ToBytes())).Error));
    }

    [Fact]
    public void A_command_that_no_store_can_apply_is_rejected_before_it_is_logged()
    {
        StoreCommand[] invalid = [new OwnCommand(), new WriteCommand(new RangeOp("a")), new GrantLeaseCommand(0, 5)];

        Assert.All(invalid, static command => Assert.ThrowsAny<ArgumentException>(command.ToBytes));
        Assert.All(invalid, static one => Assert.ThrowsAny<ArgumentException>(() => new WatchableStore().Apply(one)));
    }

    private sealed record OwnCommand : StoreCommand;
}
