using Vigil.Core;
using Vigil.Embedded;
using Vigil.Embedded.Hosting;
using Vigil.Replica;
using Xunit;

namespace Vigil.Tests.Impl.Embedded;

/// <summary>The stores of a process share the part of its heap that the application leaves.</summary>
public sealed class SharedHeapTests
{
    private const int HeapBytes = 16 << 20;
    private const int ValueBytes = 10_000;

    private readonly ModeledHost _host = new();
    private readonly StoreEnvironment _environment;

    public SharedHeapTests() =>
        _environment = RealEnvironment.Instance with { Heap = new HeapBudget(new MemoryPlan(HeapBytes), _host) };

    [Fact]
    public async Task A_store_gets_the_memory_that_another_one_frees()
    {
        await using var first = Create();
        await using var second = Create();
        Assert.InRange((await FillAsync(first)).Bytes, HeapBytes / 2, HeapBytes / 16 * 9);

        var (bytes, message) = await FillAsync(second);
        Assert.InRange(bytes, 0, HeapBytes / 100);
        Assert.Contains("Other stores use 9 MiB", message, StringComparison.Ordinal);

        await first.DeleteAsync(KeyRange.All);
        await first.CompactAsync(first.CurrentRevision);
        await first.DefragmentAsync();
        Assert.InRange((await FillAsync(second)).Bytes, HeapBytes / 3, HeapBytes / 16 * 9);

        await second.DisposeAsync();
        Assert.InRange((await FillAsync(first)).Bytes, HeapBytes / 3, HeapBytes / 16 * 9);
    }

    [Fact]
    public async Task The_data_of_the_application_counts_until_it_is_freed()
    {
        _host.Collect(liveBytes: HeapBytes / 4 * 3);
        await using var store = Create();

        // Garbage keeps the heap full.
        _host.UsedBytes = HeapBytes;
        var (bytes, message) = await FillAsync(store);
        Assert.InRange(bytes, HeapBytes / 8, HeapBytes / 7);
        Assert.Contains("the application 12 MiB", message, StringComparison.Ordinal);

        _host.Collect(liveBytes: bytes);
        Assert.InRange(bytes + (await FillAsync(store)).Bytes, HeapBytes / 2, HeapBytes / 16 * 9);
    }

    [Fact]
    public void A_result_that_survives_a_collection_is_not_taken_for_data_of_the_application()
    {
        var host = new HostData(_host);
        host.Update(minStoreBytes: 10, maxStoreBytes: 50);
        _host.Collect(liveBytes: 50);
        host.Update(minStoreBytes: 10, maxStoreBytes: 10);
        Assert.Equal(0, host.Bytes);

        _host.Collect(liveBytes: 50);
        host.Update(minStoreBytes: 10, maxStoreBytes: 10);
        Assert.Equal(40, host.Bytes);
    }

    [Fact]
    public async Task A_store_that_stops_for_lack_of_memory_says_so()
    {
        await using var engine = StoreEngine.CreateInMemory(new(), _environment);
        var cause = new TypeInitializationException("Codec", new InsufficientMemoryException());
        engine.Member.Supervisor.Run("failing", () => throw new InvalidOperationException("A step failed.", cause));
        await engine.Member.Supervisor.IdleAsync();

        Assert.Contains("ran out of memory", engine.ClosedException().Message, StringComparison.Ordinal);
    }

    private static async Task<(long Bytes, string Message)> FillAsync(VigilStore store)
    {
        for (var bytes = 0L; ; bytes += ValueBytes)
        {
            try
            {
                await store.PutAsync($"{store.CurrentRevision}", new byte[ValueBytes]);
            }
            catch (StoreException e) when (e.Error == StoreError.NoSpace)
            {
                return (bytes, e.Message);
            }
        }
    }

    private VigilStore Create() => new(StoreEngine.CreateInMemory(new(), _environment));
}
