using Vigil.Core;
using Vigil.Embedded;

namespace Vigil.Interop.Heap;

/// <summary>The generated calls of a case. Each call must succeed, wait, or be rejected with its cause.</summary>
/// <remarks>The workload itself holds at most an eighth of the heap, as a well-behaved application would.</remarks>
internal abstract class Workload(HeapCase test, VigilStore store, TextWriter log) : IAsyncDisposable
{
    private const string Witness = "witness";
    private const int BatchBytes = 200_000;

    private readonly CancellationTokenSource _ending = new();
    private readonly List<Task> _watches = [];
    private readonly List<long> _sharedLeases = [];
    private int _prefixes;

    protected HeapCase Test => test;

    protected VigilStore Store => store;

    protected CancellationToken Ending => _ending.Token;

    /// <summary>The steps that only this kind of subject has.</summary>
    protected abstract IEnumerable<Func<Task<string>>> OwnSteps { get; }

    /// <summary>Runs the steps, and returns the number of keys that the store has afterward.</summary>
    public async Task<long> RunAsync()
    {
        Func<Task<string>>[] steps =
            [FillAsync, FillAsync, FillAsync, BurstAsync, WatchAsync, DeleteAsync, CompactAsync, .. OwnSteps];
        await store.PutAsync(Witness, "kept");
        for (var count = test.Between(4, 8); count > 0; count--)
        {
            await log.WriteLineAsync(await test.OneOf(steps)());
            await Task.WhenAll(_watches.Where(static watch => watch.IsFaulted));
        }

        // The delete must also work under the watches, and must be replayed at the next start.
        await log.WriteLineAsync(test.Chance(30) ? await DeleteAsync() : "ends");
        return await CountAsync(store);
    }

    /// <summary>Checks that a store has all its keys, and that it can be emptied and used again.</summary>
    public static async Task RecoverAsync(VigilStore store, long keys)
    {
        if ((await CountAsync(store), await store.GetStringAsync(Witness)) is var found && found != (keys, "kept"))
        {
            throw new InvalidOperationException($"The store had {keys} keys and its witness, but now has {found}.");
        }

        await store.DeleteAsync(KeyRange.All);
        foreach (var leases in (await store.ListLeasesAsync()).Chunk(200))
        {
            await Task.WhenAll(leases.Select(lease => store.RevokeLeaseAsync(lease)));
        }

        await store.CompactAsync(store.CurrentRevision);
        await store.DefragmentAsync();

        // A server disarms its alarm in the background.
        using var deadline = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        using var retries = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
        while (await RejectionOf(() => store.PutAsync("again", new byte[100_000])) is { } rejection)
        {
            _ = deadline.IsCancellationRequested
                ? throw new InvalidOperationException($"The emptied store rejects a put: {rejection}")
                : await retries.WaitForNextTickAsync();
        }
    }

    public virtual async ValueTask DisposeAsync()
    {
        await _ending.CancelAsync();
        await Task.WhenAll(_watches);
        _ending.Dispose();
    }

    /// <summary>Makes a call, and returns the cause if it is rejected. Any other failure is a violation.</summary>
    protected static async Task<string?> RejectionOf(Func<Task> call)
    {
        try
        {
            await call();
            return null;
        }
        catch (Exception e) when (Rejections.Includes(e))
        {
            return e.Message;
        }
    }

    /// <summary>Reads a watch until it ends.</summary>
    protected abstract Task ReadWatchAsync(string prefix, bool hasPrevious);

    /// <summary>Called when a write is rejected for lack of space.</summary>
    protected virtual void CheckFull(string rejection)
    {
    }

    /// <summary>Runs a watch or a backup beside the later steps.</summary>
    protected void Keep(Func<Task> read)
    {
        _watches.Add(KeepAsync());

        async Task KeepAsync()
        {
            try
            {
                await RejectionOf(read);
            }
            catch (Exception) when (Ending.IsCancellationRequested)
            {
                // The case is over, and has judged this task after each step.
            }
        }
    }

    private static async Task<long> CountAsync(VigilStore store) =>
        (await store.GetAsync(new RangeOp(KeyRange.All) { CountOnly = true })).Count;

    private async Task<string> FillAsync()
    {
        var (prefix, keyBytes) = ($"k/{_prefixes++}/", test.Between(8, 20_000));
        var value = Bytes.Wrap(new byte[test.Between(1, 1_000_000) - 1]);
        var keys = test.Chance(75) ? int.MaxValue : test.Between(128, 100_000);
        var (hasOwnLeases, lease) = (test.Chance(20), test.Chance(20) ? await GrantSharedAsync() : 0);
        var itemBytes = keyBytes + value.Length + (hasOwnLeases ? 400 : 150);
        var batch = hasOwnLeases ? 1 : Math.Clamp(BatchBytes / itemBytes, 1, 128);
        var writers = hasOwnLeases ? Math.Clamp(10 * BatchBytes / itemBytes, 1, 200) : test.Between(1, 8);
        var (count, next) = (test.Between(test.HeapBytes / 16, test.HeapBytes) / itemBytes, 0);
        await log.WriteLineAsync(
            $"{writers} writers put {count} keys of {keyBytes} bytes, {Math.Min(keys, count)} distinct, with values of"
            + $" {value.Length} bytes{(hasOwnLeases ? " and a lease each" : lease != 0 ? " and one lease" : "")}");
        var rejections = await Task.WhenAll(Enumerable.Range(0, writers).Select(_ => RejectionOf(WriteAsync)));
        var rejection = rejections.FirstOrDefault(static one => one is not null);
        CheckFull(rejection ?? "");
        return rejection is null ? "  all fit" : $"  after {next} keys: {rejection}";

        async Task WriteAsync()
        {
            while (Interlocked.Add(ref next, batch) is var end && end - batch <= count)
            {
                var id = hasOwnLeases ? (await store.GrantLeaseAsync(TimeSpan.FromDays(1))).Id : lease;
                var puts = Enumerable.Range(end - batch, batch)
                    .Select(i => new PutOp($"{prefix}{i % keys:x}/".PadRight(keyBytes), value) { Lease = id });
                await store.TxnAsync(new TxnOp([], [.. puts], []));
            }
        }
    }

    private async Task<long> GrantSharedAsync()
    {
        var id = 0L;
        await RejectionOf(async () => _sharedLeases.Add(id = (await store.GrantLeaseAsync(TimeSpan.FromDays(1))).Id));
        return id;
    }

    private async Task<string> BurstAsync()
    {
        var (prefix, value) = ($"k/{_prefixes++}/", new byte[test.Between(1000, test.HeapBytes / 16)]);
        var count = test.Between(1, Math.Min(20_000, 2 * test.HeapBytes / value.Length));

        await log.WriteLineAsync($"puts {count} values of {value.Length} bytes at once");

        // Each call copies the array.
        var rejections = await Task.WhenAll(
            Enumerable.Range(0, count).Select(i => RejectionOf(() => store.PutAsync($"{prefix}{i}", value))));
        return $"  {rejections.Count(static one => one is null)} fit";
    }

    private Task<string> WatchAsync()
    {
        var keyBytes = test.Between(8, 20_000);
        var count = test.Between(1, Math.Min(20_000, test.HeapBytes / 16 / (1000 + (3 * keyBytes))));
        var hasPrevious = test.Chance(50);
        Keep(() => ReadWatchAsync("k/", hasPrevious));
        for (var i = 0; i < count; i++)
        {
            var prefix = $"idle/{_watches.Count}/".PadRight(keyBytes);
            Keep(() => ReadWatchAsync(prefix, hasPrevious));
        }

        return Task.FromResult($"watches all keys, and {count} prefixes of {keyBytes} bytes; PrevKv is {hasPrevious}");
    }

    private async Task<string> DeleteAsync()
    {
        if (_sharedLeases is [.., var lease] && test.Chance(50))
        {
            _sharedLeases.Remove(lease);
            return $"revokes a lease with {(await store.RevokeLeaseAsync(lease)).Deleted} keys";
        }

        var prefix = test.Chance(50) ? "k/" : $"k/{test.Between(1, _prefixes + 1) - 1}/";
        return $"deletes {(await store.DeleteAsync(KeyRange.Prefix(prefix))).Deleted} keys";
    }

    private async Task<string> CompactAsync()
    {
        await CountAsync(store);
        if (store.CompactRevision < store.CurrentRevision)
        {
            await store.CompactAsync(store.CurrentRevision);
        }

        return "compacts";
    }
}
