using System.Collections.Concurrent;
using System.Diagnostics;
using Vigil.Core;
using Vigil.Embedded;
using Vigil.Seams;

namespace Vigil.Interop.Heap;

/// <summary>The generated calls of a case. Each call must succeed, wait, or be rejected with its cause.</summary>
/// <remarks>The workload itself holds at most an eighth of the heap, as a well-behaved application would.</remarks>
internal abstract class Workload(HeapCase test, VigilStore store, TextWriter log) : IAsyncDisposable
{
    private const string Witness = "witness";
    private const int BatchBytes = 200_000;

    /// <summary>A step can have thousands of rejections, and each check collects the garbage.</summary>
    private const int ChecksPerStep = 4;

    private readonly CancellationTokenSource _ending = new();
    private readonly ConcurrentBag<Task> _watches = [];

    /// <summary>The number of checks of rejections that the current step may still make.</summary>
    private int _checksLeft = ChecksPerStep;

    protected HeapCase Test => test;

    protected VigilStore Store => store;

    protected RequestDraws Draws { get; } = new(test, () => store.CurrentRevision);

    protected CancellationToken Ending => _ending.Token;

    /// <summary>Judges the rejections; null if the store is in another process.</summary>
    protected virtual NeedCheck? Needs => null;

    /// <summary>The steps that only this kind of subject has.</summary>
    protected abstract IEnumerable<Func<Task<string>>> OwnSteps { get; }

    /// <summary>Runs the steps, and returns the number of keys that the store has afterward.</summary>
    public async Task<long> RunAsync()
    {
        Func<Task<string>>[] steps =
        [
            FillAsync, FillAsync, FillAsync, BurstAsync, WatchAsync, DeleteAsync, CompactAsync, RequestAsync,
            RequestAsync, RequestAsync, .. OwnSteps,
        ];
        await store.PutAsync(Witness, "kept");
        await log.WriteLineAsync(await FillAsync());
        for (var count = test.Between(5, 10); count > 0; count--)
        {
            _checksLeft = ChecksPerStep;
            var (clock, step) = (Stopwatch.StartNew(), await test.OneOf(steps)());
            await log.WriteLineAsync($"{step} ({clock.Elapsed.TotalSeconds:0.0} s)");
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
            await Task.WhenAll(leases.Select(lease => RejectionOf(() => store.RevokeLeaseAsync(lease))));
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

    protected static async Task<long> CountAsync(VigilStore store) =>
        (await store.GetAsync(new RangeOp(KeyRange.Prefix(RequestDraws.Prefix)) { CountOnly = true })).Count;

    /// <summary>Reads a watch until it ends.</summary>
    protected abstract Task ReadWatchAsync(string prefix, bool hasPrevious);

    /// <summary>Like the other overload, and checks that a shortage of memory was real.</summary>
    protected Task<string?> RejectionOf(Func<Task> call, Func<NeedCheck, Task<long>> need) => RejectionOf(async () =>
    {
        try
        {
            await call();
        }
        catch (Exception e) when (
            Needs is { } needs && Rejections.IsShortage(e) && Interlocked.Decrement(ref _checksLeft) >= 0)
        {
            needs.Check(e.Message, NeedCheck.MeasureLiveBytes(), await need(needs));
            throw;
        }
    });

    /// <summary>Runs a watch or a backup beside the later steps.</summary>
    protected void Keep(Func<Task> read, Func<NeedCheck, long>? need = null)
    {
        _watches.Add(KeepAsync());

        async Task KeepAsync()
        {
            try
            {
                await RejectionOf(read, needs => Task.FromResult(need?.Invoke(needs) ?? 0));
            }
            catch (Exception) when (Ending.IsCancellationRequested)
            {
                // The case is over, and has judged this task after each step.
            }
        }
    }

    private async Task<string> FillAsync()
    {
        var (keyBytes, isSmall) = (test.Between(8, 20_000), test.Chance(25));
        var value = Bytes.Wrap(LargeAllocation.NewArray<byte>(test.Between(1, isSmall ? 50 : 1_000_000) - 1));
        keyBytes = isSmall ? test.Between(8, 50) : keyBytes;
        var keys = test.Chance(75) ? int.MaxValue : test.Between(128, 100_000);
        var (hasOwnLeases, lease) = (test.Chance(20), test.Chance(20) ? await GrantSharedAsync() : 0);
        var itemBytes = keyBytes + value.Length + (hasOwnLeases ? 400 : 150);
        var batch = hasOwnLeases ? 1 : Math.Clamp(BatchBytes / itemBytes, 1, 128);
        var writers = hasOwnLeases ? Math.Clamp(10 * BatchBytes / itemBytes, 1, 200) : test.Between(1, 8);
        var (count, next) = (test.Between(test.HeapBytes / 16, test.HeapBytes) / itemBytes, 0);
        var keyOf = Draws.Add(Math.Min(keys, count + batch), keyBytes, value, value.Length);
        await log.WriteLineAsync(
            $"{writers} writers put {count} keys of {keyBytes} bytes, {Math.Min(keys, count)} distinct, with values of"
            + $" {value.Length} bytes{(hasOwnLeases ? " and a lease each" : lease != 0 ? " and one lease" : "")}");
        var rejections = await Task.WhenAll(Enumerable.Range(0, writers).Select(
            _ => RejectionOf(WriteAsync, needs => needs.OfWriteAsync((long)batch * itemBytes))));
        var rejection = rejections.FirstOrDefault(static one => one is not null);
        await (Needs?.NoteGrowthAsync() ?? Task.CompletedTask);
        return rejection is null ? "  all fit" : $"  after {next} keys: {rejection}";

        async Task WriteAsync()
        {
            while (Interlocked.Add(ref next, batch) is var end && end - batch <= count)
            {
                var id = hasOwnLeases ? (await store.GrantLeaseAsync(TimeSpan.FromDays(1))).Id : lease;
                Needs?.CountLeases(hasOwnLeases ? 1 : 0);
                var puts = Enumerable.Range(end - batch, batch).Select(i => new PutOp(keyOf(i), value) { Lease = id });
                await store.TxnAsync(new TxnOp([], [.. puts], []));
            }
        }
    }

    private async Task<long> GrantSharedAsync()
    {
        var id = 0L;
        await RejectionOf(async () => Draws.Leases.Add(id = (await store.GrantLeaseAsync(TimeSpan.FromDays(1))).Id));
        return id;
    }

    private async Task<string> BurstAsync()
    {
        var value = LargeAllocation.NewArray<byte>(test.Between(1000, test.HeapBytes / 16));
        var count = test.Between(1, Math.Min(20_000, 2 * test.HeapBytes / value.Length));
        var keyOf = Draws.Add(count, keyBytes: 0, value: default, value.Length);
        await log.WriteLineAsync($"puts {count} values of {value.Length} bytes at once");

        // Each call copies the array.
        var rejections = await Task.WhenAll(Enumerable.Range(0, count).Select(
            i => RejectionOf(() => store.PutAsync(keyOf(i), value), needs => needs.OfWriteAsync(value.Length))));
        await (Needs?.NoteGrowthAsync() ?? Task.CompletedTask);
        return $"  {rejections.Count(static one => one is null)} fit";
    }

    /// <summary>Sends drawn requests, each from several threads at once.</summary>
    private async Task<string> RequestAsync()
    {
        for (var left = test.Between(2, 8); left > 0; left--)
        {
            var callers = test.Between(1, 16);
            var (op, lease) = (Draws.Op(maxOps: 128 / callers), Draws.Number("lease"));
            var kind = test.Between(1, 20);
            var (text, send) = kind switch
            {
                > 16 => ("lists the leases", () => store.ListLeasesAsync()),
                > 12 => ("lists the keys of a lease", () => store.GetLeaseAsync(lease)),
                > 10 => ("renews a lease", () => store.KeepLeaseAliveOnceAsync(lease)),
                10 => ("defragments", BeginDefragmentation),
                _ => (Describe(op), (Func<Task>)(() => SendAsync(op))),
            };
            await log.WriteLineAsync($"{callers} times: {text}");
            var need = Needs is null ? 0 : kind < 10 ? await Needs.OfAsync(op) : Needs.OfWatch;
            var rejections = await Task.WhenAll(Enumerable.Range(0, callers).Select(_ => Task.Factory.StartNew(
                () => RejectionOf(send, _ => Task.FromResult(need)),
                default,
                TaskCreationOptions.LongRunning,
                TaskScheduler.Default).Unwrap()));
            await log.WriteLineAsync($"  {rejections.FirstOrDefault(static one => one is not null) ?? "all fit"}");
        }

        return "has sent requests";

        // A defragmentation waits for the backups and responses that nobody reads, so the later steps run beside it.
        Task BeginDefragmentation()
        {
            Keep(() => store.DefragmentAsync(Ending));
            return Task.CompletedTask;
        }

        Task SendAsync(Op op) => op switch
        {
            RangeOp read => store.GetAsync(read),
            PutOp put => store.PutAsync(put),
            DeleteRangeOp delete => store.DeleteAsync(delete),
            _ => store.TxnAsync((TxnOp)op),
        };

        static string Describe(Op op) => op switch
        {
            TxnOp txn => $"if {txn.Compares.Count} comparisons, then {txn.Success.Count} like"
                + $" ({Describe(txn.Success[0])}), else {txn.Failure.Count} like ({Describe(txn.Failure[0])})",
            PutOp put => $"{put with { Key = "...", Value = $"{put.Value.Length} bytes" }}",
            _ => string.Join(' ', $"{op}".Split(' ', StringSplitOptions.RemoveEmptyEntries)),
        };
    }

    private Task<string> WatchAsync()
    {
        var keyBytes = test.Between(8, 20_000);
        var count = test.Between(1, Math.Min(20_000, test.HeapBytes / 16 / (1000 + (3 * keyBytes))));
        var hasPrevious = test.Chance(50);
        Keep(() => ReadWatchAsync(RequestDraws.Prefix, hasPrevious), static needs => needs.OfWatch);
        for (var i = 0; i < count; i++)
        {
            var prefix = $"idle/{_watches.Count}/".PadRight(keyBytes);
            Keep(() => ReadWatchAsync(prefix, hasPrevious));
        }

        return Task.FromResult($"watches all keys, and {count} prefixes of {keyBytes} bytes; PrevKv is {hasPrevious}");
    }

    private async Task<string> DeleteAsync()
    {
        if (Draws.Leases is [.., var lease] && test.Chance(50))
        {
            Draws.Leases.Remove(lease);
            return $"revokes a lease with {(await store.RevokeLeaseAsync(lease)).Deleted} keys";
        }

        return $"deletes {(await store.DeleteAsync(Draws.Range())).Deleted} keys";
    }

    private async Task<string> CompactAsync()
    {
        await CountAsync(store);
        return $"compacts; {await RejectionOf(() => store.CompactAsync(store.CurrentRevision)) ?? "it is done"}";
    }
}
