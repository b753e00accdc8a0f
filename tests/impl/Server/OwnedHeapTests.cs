using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Vigil.Core;
using Vigil.Replica;
using Vigil.Replica.Hosting;
using Vigil.Server.Hosting;
using Xunit;

namespace Vigil.Tests.Impl.Server;

/// <summary>Only a server that owns its process makes room in the heap by collecting garbage.</summary>
public sealed class OwnedHeapTests
{
    [Theory]
    [InlineData(false, typeof(HostHeap))]
    [InlineData(true, typeof(OwnedHeap))]
    public void A_hosted_server_only_observes_the_heap(bool ownsProcess, Type heap)
    {
        var services = new ServiceCollection().AddLogging();
        VigilServices.AddMember(services);
        services.AddSingleton(Options.Create(new VigilServerOptions { OwnsProcess = ownsProcess }));
        using var provider = services.BuildServiceProvider();

        Assert.IsType(heap, provider.GetRequiredService<MemoryAccount>().Heap);
    }

    [Fact]
    public void Hashes_and_backups_make_room_in_the_heap_while_they_read()
    {
        const int Megabytes = 8;
        var requests = 0;
        var store = new WatchableStore(new StoreOptions { KeepRoom = () => requests++ });
        for (var i = 0; i < Megabytes; i++)
        {
            store.Put(new PutOp($"k/{i}", new byte[1 << 20]));
        }

        Assert.True(store.Hash().IsOk);
        Assert.Equal(Megabytes, store.OpenSnapshot().Value.Stream.Count());

        Assert.Equal(2 * Megabytes, requests);
    }
}
