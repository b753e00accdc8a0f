using Vigil.Core;
using Vigil.Embedded;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Suites;

/// <summary>A store stays within its memory, also if it is reopened with less, or is backed up often.</summary>
internal sealed class MemoryLimitTest
{
    private const int Keys = 400;
    private const int WatchedKeyBytes = 100_000;

    /// <summary>More watches of such a key than the smallest share of watches holds.</summary>
    private const int MaxWatches = 100;

    private readonly SimWorld _world;
    private readonly WorkloadRandom _random;
    private readonly LongLivedStore _store;

    public MemoryLimitTest(SimWorld world)
    {
        (_world, _random) = (world, new WorkloadRandom(world.Scheduler.Choices));
        var embedding = _random.Chance("in memory", 33) ? Embedding.InMemory : Embedding.Durable;
        _store = new LongLivedStore(world, _random, embedding);
    }

    /// <summary>Runs one execution.</summary>
    public async Task RunAsync()
    {
        if (!_store.App.IsDurable)
        {
            await _store.RunAsync(BackUpOftenAsync);
            return;
        }

        await _store.RunAsync(store =>
            Task.WhenAll(Enumerable.Range(0, Keys).Select(key => _store.TryPutAsync(store, $"k{key:d3}", bytes: 0))));
        _store.App.Limits = MachineLimits.Large with { HeapBytes = 8 * MachineLimits.Unit };
        await _store.RunAsync(_random.Chance("watches", 50) ? WatchAsync : DeleteAsync);
    }

    private static async Task<bool> IsRejectedAsync(Task request)
    {
        try
        {
            await request;
            return false;
        }
        catch (StoreException e) when (e.Error == StoreError.NoSpace)
        {
            return true;
        }
    }

    /// <summary>Each backup seals a segment that keeps one key, and has little garbage.</summary>
    private async Task BackUpOftenAsync(VigilStore store)
    {
        foreach (var backup in _world.Repeat("backup", 2 + _random.Below("backups", 10)))
        {
            await _store.TryPutAsync(store, $"kept {backup}", bytes: 0);
            await _store.TryPutAsync(store, "again", MachineLimits.Unit / 2);
            await _store.BackUpAsync(() => store.CompactAsync(store.CurrentRevision));
        }

        MemoryCheck.Check(_store.App.Member.Store, hasRested: false, (law, message) => _world.Fail(law.Name, message));
    }

    /// <summary>The tombstones of all keys would exhaust the memory at every later start.</summary>
    private async Task DeleteAsync(VigilStore store)
    {
        var all = new DeleteRangeOp(KeyRange.Prefix("k"));
        Task deleting = _random.Chance("in a transaction", 50)
            ? store.TxnAsync(new TxnOp([], [new RangeOp("k"), all], []))
            : store.DeleteAsync(all);
        _world.Check(await IsRejectedAsync(deleting), "A delete is accepted although its tombstones don't fit.");
        await _store.DeleteAsync(store, "k000");
    }

    private async Task WatchAsync(VigilStore store)
    {
        var options = StoreWatchOptions.For(new string('w', WatchedKeyBytes)) with { SnapshotFirst = true };
        using var ending = new CancellationTokenSource();
        List<Task> reads = [];
        while (reads is [] or [.., { IsCompleted: false }])
        {
            _world.Check(reads.Count < MaxWatches, $"{reads.Count} watches of a long key fit into the memory.");
            reads.Add(store.WatchAsync(options, ending.Token).CountAsync().AsTask());
            await _world.Delay(TimeSpan.FromMilliseconds(1));
        }

        _world.Check(await IsRejectedAsync(reads[^1]), "A watch has ended by itself.");
        ending.Cancel();
        var accepted = Task.WhenAll(reads.SkipLast(1));
        await Task.WhenAny(accepted);
        _world.Check(accepted.IsCanceled, "A watch that was accepted has not ended with its cancellation.");
        _world.Check(_store.App.Member.Store.MeasureWatches() == (0, 0), "Watches that have ended still take memory.");
    }
}
