using Vigil.Core;
using Vigil.Embedded;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Suites;

/// <summary>Calls each public method of an embedded store while another task writes.</summary>
/// <remarks>
/// A result must match the store at one revision between the start and the end of its call. Then the disk fails for
/// good, and each method must end within <see cref="GiveUpTime"/>.
/// </remarks>
internal sealed class OverlapTest(SimWorld world)
{
    private const int Keys = 9;
    private static readonly KeyRange Written = KeyRange.Prefix("k");
    private static readonly TimeSpan TimeToLive = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan GiveUpTime = TimeSpan.FromSeconds(15);

    /// <summary>The call of each method, by its name. It returns a text that the store must have had.</summary>
    private static readonly Dictionary<string, Func<OverlapTest, Task<Result?>>> Calls = new()
    {
        [nameof(VigilStore.GetAsync)] = static async test => Pairs((await test.Store.GetAsync(Written)).Kvs),
        [nameof(VigilStore.ScanAsync)] = static async test => Pairs(await test.Store.ScanAsync(Written).ToListAsync()),
        [nameof(VigilStore.TxnAsync)] = static test => test.TxnAsync(),
        [nameof(VigilStore.BackupAsync)] = static test => test.BackUpAsync(),
        [nameof(VigilStore.GetStringAsync)] = static async test =>
            new($"{await test.Store.GetStringAsync("k0")}", changes => $"{Last(changes, "k0")}"),
        [nameof(VigilStore.GetHistoryAsync)] = static async test => new(
            string.Join(' ', await test.Store.GetHistoryAsync("k0").Select(one => one.Kv.ModRevision).ToListAsync()),
            changes => string.Join(' ', changes.Where(one => one.Key == "k0").Select(one => one.Revision))),
        [nameof(VigilStore.WatchAsync)] = static test => test.WatchAsync(),
        [nameof(VigilStore.PutAsync)] = static test => Succeeds(test.Store.PutAsync("own", "put")),
        [nameof(VigilStore.DeleteAsync)] = static test => Succeeds(test.Store.DeleteAsync("own")),
        [nameof(VigilStore.CompareAndSwapAsync)] = static async test =>
            Is(true, await test.Store.CompareAndSwapAsync("own", await test.Store.GetStringAsync("own"), "swapped")),
        [nameof(VigilStore.GrantLeaseAsync)] = static test => Succeeds(test.Store.GrantLeaseAsync(TimeToLive)),
        [nameof(VigilStore.HoldLeaseAsync)] = static async test =>
            await Succeeds((await test.Store.HoldLeaseAsync(TimeToLive)).DisposeAsync().AsTask()),
        [nameof(VigilStore.GetLeaseAsync)] = static async test =>
            Is(test._lease, (await test.Store.GetLeaseAsync(test._lease))?.Id),
        [nameof(VigilStore.ListLeasesAsync)] = static async test =>
            Is(true, (await test.Store.ListLeasesAsync()).Contains(test._lease)),
        [nameof(VigilStore.KeepLeaseAliveOnceAsync)] = static async test =>
            Is(TimeToLive, await test.Store.KeepLeaseAliveOnceAsync(test._lease)),
        [nameof(VigilStore.KeepLeaseAliveAsync)] = static async test =>
            Is(TimeToLive, await test.Store.KeepLeaseAliveAsync(test._lease).FirstAsync()),
        [nameof(VigilStore.RevokeLeaseAsync)] = static async test =>
            await Succeeds(test.Store.RevokeLeaseAsync((await test.Store.GrantLeaseAsync(TimeToLive)).Id)),
        [nameof(VigilStore.DefragmentAsync)] = static test => Succeeds(test.Store.DefragmentAsync()),
        [nameof(VigilStore.CompactAsync)] = static test => test.CompactAsync(),
    };

    private readonly WorkloadRandom _random = new(world.Scheduler.Choices);
    private readonly List<Change> _changes = [];
    private EmbeddedApp? _app;
    private long _lease;
    private bool _isWriting;

    private EmbeddedApp App => _app ?? throw new InvalidOperationException("The test has not started.");

    private VigilStore Store => App.Store ?? throw new InvalidOperationException("The store did not open.");

    /// <summary>Runs one execution.</summary>
    public async Task RunAsync()
    {
        var options = new WorldOptions
        {
            Embedding = _random.Chance("on disk", 75) ? Embedding.Durable : Embedding.InMemory,
            SnapshotAfterBytes = _random.OneOf("snapshot after", [1 << 20, 300]),
            IsSmall = true,
        };
        _app = new EmbeddedApp(world.Scheduler, options, (law, message) => world.Fail(law.Name, message))
        {
            Interruptions = new Interruptions(world.Scheduler, world.Test),
        };
        await App.StartAsync(static _ => { });
        await App.Process.Spawn("main", CallBesideWritesAsync);
        if (App.IsDurable)
        {
            App.Disk.Faults = new DiskFaults { FailWritePercent = 100, FailSyncPercent = 100, FailReadPercent = 100 };
            foreach (var (name, call) in DrawCalls().Where(static one => one.Key != nameof(VigilStore.WatchAsync)))
            {
                await MustEndAsync(name, App.Process.Spawn("failing", () => FailOrSucceedAsync(() => call(this))));
            }
        }

        await MustEndAsync(nameof(VigilStore.DisposeAsync), App.StopAsync());
    }

    private static string? Last(IEnumerable<Change> changes, string key) =>
        changes.LastOrDefault(one => one.Key == key)?.Value;

    private static Result Pairs(IEnumerable<KeyValue> pairs) => new(
        string.Join(' ', pairs.Select(static pair => $"{pair.Key}={pair.Value}")),
        static changes => string.Join(' ', changes.GroupBy(static one => one.Key).Select(static one => one.Last())
            .Where(static one => one.Value is not null).Select(static one => $"{one.Key}={one.Value}")
            .Order(StringComparer.Ordinal)));

    private static Result Is<T>(T expected, T actual) => new($"{actual}", _ => $"{expected}");

    private static async Task<Result?> Succeeds(Task call)
    {
        await call;
        return null;
    }

    /// <summary>A compaction comes last, because the history of a key must be complete.</summary>
    private List<KeyValuePair<string, Func<OverlapTest, Task<Result?>>>> DrawCalls() =>
        [.. Calls.Where(_ => _random.Chance("calls", 30))];

    private async Task CallBesideWritesAsync()
    {
        _lease = (await Store.GrantLeaseAsync(TimeToLive)).Id;
        for (var left = _random.Between("writes before", 1, 20); left > 0; left--)
        {
            await WriteAsync();
        }

        foreach (var (name, call) in DrawCalls().Where(one => App.IsDurable || one.Key != nameof(Store.BackupAsync)))
        {
            var count = _random.Between("writes", 1, 8);
            var writes = App.Process.Spawn("writer", () => WriteAsync(count));
            await ReaderPauses.YieldAsync(_random.Below("delay", 6));
            var first = _changes.Count;
            var result = await call(this);
            var overlaps = _isWriting || _changes.Count > first;
            await writes;
            world.Log("test", () => $"{name} returns '{result?.Actual}' during writes {first} to {_changes.Count}");
            Check(name, result, first);
            if (overlaps)
            {
                world.Reach(name);
            }
        }

        Check("The last read", Pairs((await Store.GetAsync(Written)).Kvs), _changes.Count);
    }

    /// <summary>Requires a result to match the store after the first writes, or after any later write.</summary>
    private void Check(string name, Result? result, int first)
    {
        if (result is var (actual, expect)
            && !Enumerable.Range(first, _changes.Count - first + 1).Any(count => expect(_changes[..count]) == actual))
        {
            world.Fail(
                Law.LinearizableRevisions.Name,
                $"{name} returned '{actual}', which matches no revision during the call. Before the call, it was "
                + $"'{expect(_changes[..first])}'.");
        }
    }

    private async Task WriteAsync(int count = 1)
    {
        for (; count > 0; count--)
        {
            var key = $"k{(_random.Chance("first key", 30) ? 0 : _random.Below("key", Keys))}";
            var value = Last(_changes, key) is not null && _random.Chance("deletes", 25) ? null : $"v{_changes.Count}";
            _isWriting = true;
            OpResult result = value is null ? await Store.DeleteAsync(key) : await Store.PutAsync(key, value);
            _isWriting = false;
            _changes.Add(new Change(result.Revision, key, value));
            await Task.Yield();
        }
    }

    private async Task<Result?> TxnAsync()
    {
        var txn = await Store.TxnAsync(new TxnOp([], [new PutOp("own", "txn"), new RangeOp(Written)], []));
        return Pairs(((RangeResult)txn.Responses[1]).Kvs);
    }

    /// <summary>Reads the history up to the newest write that has ended.</summary>
    private async Task<Result?> WatchAsync()
    {
        var expected = _changes.ConvertAll(static change => change.Revision);
        var revisions = await Store.WatchAsync(StoreWatchOptions.For(Written) with { StartRevision = 1 })
            .SelectMany(static response => response.Events).Select(static change => change.Kv.ModRevision)
            .Take(expected.Count).ToListAsync();
        return Is(string.Join(' ', expected), string.Join(' ', revisions));
    }

    private async Task<Result?> CompactAsync()
    {
        var revision = (await Store.PutAsync("own", "compacts")).Revision;
        await Store.CompactAsync(revision);
        return Is(revision, Store.CompactRevision);
    }

    /// <summary>Takes a backup, cuts its power, and reads it as another application.</summary>
    private async Task<Result?> BackUpAsync()
    {
        var restored = new EmbeddedApp(
            world.Scheduler, new() { Embedding = Embedding.Durable }, (law, message) => world.Fail(law.Name, message));
        await App.BackUpAsync(restored.Disk);
        restored.Disk.Crash(world.Scheduler.Choices);
        Task<RangeResult>? read = null;
        await restored.StartAsync(store => read = store.GetAsync(Written));
        var pairs = Pairs((await (read ?? throw new InvalidOperationException("The backup did not open."))).Kvs);
        restored.Crash();
        return pairs;
    }

    private async Task FailOrSucceedAsync(Func<Task> call)
    {
        try
        {
            await call();
        }
        catch (Exception failure) when (App.Explains(failure) || failure is Storage.StorageException)
        {
            world.Check(!failure.Message.Contains("cluster", StringComparison.Ordinal), ExceptionText.Of(failure));
            world.Reach("a call gave up");
        }
    }

    private async Task MustEndAsync(string name, Task call)
    {
        using var ended = new CancellationTokenSource();
        if (await Task.WhenAny(call, Task.Delay(GiveUpTime, world.Clock, ended.Token)) != call)
        {
            world.Fail(Law.Timely.Name, $"{name} did not end within {GiveUpTime.TotalSeconds} s.");
        }

        ended.Cancel();
    }

    private sealed record Change(long Revision, string Key, string? Value);

    /// <param name="Actual">What a call has returned.</param>
    /// <param name="Expect">Returns what it must return after some changes.</param>
    private sealed record Result(string Actual, Func<List<Change>, string> Expect);
}
