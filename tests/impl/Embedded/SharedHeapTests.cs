using Vigil.Core;
using Vigil.Embedded;
using Vigil.Embedded.Hosting;
using Vigil.Replica;
using Vigil.Tests.Support;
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

    [Theory]
    [InlineData(100_000)]
    [InlineData(1_000_000)]
    public async Task A_value_that_many_consumers_hold_counts_once(int valueBytes)
    {
        await using var store = Create();
        var watches = Enumerable.Range(0, 500).Select(_ => store.WatchAsync("doc").GetAsyncEnumerator()).ToList();
        var steps = watches.Select(static watch => watch.MoveNextAsync().AsTask()).ToList();

        await store.PutAsync("doc", new byte[valueBytes]);

        Assert.All(await Task.WhenAll(steps).WaitAsync(Hang.Timeout), Assert.True);
        Assert.InRange(_environment.Heap!.ResultBytes, valueBytes, HeapBytes / 8);
        await Task.WhenAll(watches.Select(static watch => watch.DisposeAsync().AsTask()));
        Assert.Equal(0, _environment.Heap!.ResultBytes);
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
