using Vigil.Core;
using Vigil.Embedded;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Suites;

/// <summary>Retention waits for scans and histories that are in progress, but not for abandoned ones.</summary>
internal sealed class ReaderTest
{
    /// <summary>The property that an enumeration delivers everything, although the store has retention.</summary>
    public const string ReadsToEnd = nameof(ReadsToEnd);

    private const int Keys = 24;
    private const int ValueBytes = 2000;
    private const int SmallMachineBytes = 120 * MachineLimits.Unit;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    private readonly SimWorld _world;
    private readonly WorkloadRandom _random;
    private readonly LongLivedStore _store;
    private readonly bool _isSmall;
    private readonly List<Reader> _readers = [];

    /// <summary>The revision of each write, and the key that it put.</summary>
    private readonly List<(long Revision, string Key)> _writes = [];

    public ReaderTest(SimWorld world)
    {
        (_world, _random) = (world, new WorkloadRandom(world.Scheduler.Choices));
        var embedding = _random.Chance("in memory", 50) ? Embedding.InMemory : Embedding.Durable;
        _store = new LongLivedStore(world, _random, embedding);
        _isSmall = _random.Chance("small machine", 20);
        App.Limits = !_isSmall ? MachineLimits.Large
            : App.IsDurable ? MachineLimits.Large with { DiskBytes = SmallMachineBytes }
            : MachineLimits.Large with { HeapBytes = SmallMachineBytes };
        App.Options = _random.Chance("by time", 50)
            ? new VigilStoreOptions { RetainFor = _isSmall || App.IsDurable ? Period : 60 * Period }
            : new VigilStoreOptions { RetainRevisions = _random.OneOf("revisions", [1, 10]) };
    }

    private EmbeddedApp App => _store.App;

    /// <summary>Runs one execution.</summary>
    public Task RunAsync() => _store.RunAsync(_isSmall ? AbandonOnSmallMachineAsync : UseAsync);

    private async Task UseAsync(VigilStore store)
    {
        await FillAsync(store);
        var pause = App.Options.RetainFor ?? Period;
        Func<Task>[] actions =
        [
            () => OpenAsync(store),
            () => _readers.Count > 0 ? ReadAsync(_random.OneOf("reader", _readers)) : OpenAsync(store),
            () => WriteAsync(store, puts: 1 + _random.Below("puts", 16), TimeSpan.Zero),
            () => WriteAsync(store, puts: 3, pause),
        ];
        foreach (var _ in _world.Repeat("step", 5 + _random.Below("steps", 12)))
        {
            await _random.OneOf("step", actions)();
        }

        // An idle durable store takes too many steps to simulate for an hour.
        var abandons = !App.IsDurable && _random.Chance("abandons", 30);
        while (!abandons && _readers.Count > 0)
        {
            await ReadAsync(_readers[0]);
        }

        var revision = store.CurrentRevision;
        await WriteAsync(store, puts: 16, pause / 4);
        await _world.Delay(abandons ? TimeSpan.FromMinutes(75) : pause);
        if (store.CompactRevision < revision)
        {
            _world.Fail(RetentionTest.Bounded, $"No reader advances, but the history before {revision} is kept.");
        }
    }

    /// <summary>Writes more than fits, so the store has to compact the history of the readers.</summary>
    private async Task AbandonOnSmallMachineAsync(VigilStore store)
    {
        await FillAsync(store);
        await OpenAsync(store);
        await WriteAsync(store, puts: SmallMachineBytes / ValueBytes, Period / 5);
    }

    private async Task FillAsync(VigilStore store)
    {
        for (var key = 0; key < Keys; key++)
        {
            await PutAsync(store, $"k{key:d2}", bytes: 10);
        }
    }

    private async Task WriteAsync(VigilStore store, int puts, TimeSpan pause)
    {
        for (; puts > 0; puts--)
        {
            await PutAsync(store, $"k{11 * _random.Below("key", 3):d2}", ValueBytes);
            await _world.Delay(pause + TimeSpan.FromMilliseconds(1));
        }
    }

    private async Task PutAsync(VigilStore store, string key, int bytes)
    {
        if (!await _store.TryPutAsync(store, key, bytes))
        {
            _world.Fail(RetentionTest.Bounded, $"History since revision {store.CompactRevision} has filled the store.");
        }

        _writes.Add((store.CurrentRevision, key));
    }

    private async Task OpenAsync(VigilStore store)
    {
        var isScan = _random.Chance("scan", 60);
        var name = $"the {(isScan ? "scan" : "history")} at revision {store.CurrentRevision}";
        var pairs = isScan ? store.ScanAsync(KeyRange.All) : store.GetHistoryAsync("k00").Select(static one => one.Kv);
        var writes = isScan
            ? _writes.GroupBy(static write => write.Key).Select(static versions => versions.Last())
            : _writes.Where(static write => write.Key == "k00");
        var reader = new Reader(name, pairs.GetAsyncEnumerator(), new(writes.Select(static write => write.Revision)));
        _world.Log(EmbeddedApp.Name, $"begins {name}");
        _readers.Add(reader);

        // A history leaves out the changes that retention no longer covers.
        await ReadAsync(reader, maySkip: !isScan);
    }

    private async Task ReadAsync(Reader reader, bool maySkip = false)
    {
        try
        {
            var found = await reader.Pairs.MoveNextAsync() ? reader.Pairs.Current.ModRevision : 0;
            while (maySkip && reader.Left.Count > 1 && reader.Left.Peek() < found)
            {
                reader.Left.Dequeue();
            }

            if (found != (reader.Left.TryDequeue(out var expected) ? expected : 0))
            {
                _world.Fail(ReadsToEnd, $"The next pair of {reader.Name} has revision {found}, not {expected}.");
            }

            if (found == 0)
            {
                _readers.Remove(reader);
                await reader.Pairs.DisposeAsync();
            }
        }
        catch (StoreException e)
        {
            _readers.Remove(reader);
            _world.Fail(ReadsToEnd, $"With {reader.Left.Count} pairs left, {reader.Name} fails: {e.Message}");
        }
    }

    private sealed record Reader(string Name, IAsyncEnumerator<KeyValue> Pairs, Queue<long> Left);
}
