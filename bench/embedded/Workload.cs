using System.Diagnostics;
using System.Runtime;
using System.Text;

namespace Vigil.Bench.Embedded;

/// <summary>The phases of the benchmark. Each phase runs in a new process, and prints a line for each figure.</summary>
/// <param name="open">Opens the store.</param>
/// <param name="keys">The number of keys to load.</param>
internal sealed class Workload(Func<Task<IStore>> open, int keys)
{
    public const int BatchSize = 1000;

    private const int KeyBytes = 16;
    private const int ValueBytes = 100;
    private const int ScannedKeys = 100;

    /// <summary>The keys that are written in random order, even if the other keys are written in key order.</summary>
    private Range Shuffled => (keys / 2)..((keys / 2) + (keys / 20));

    /// <summary>Fills an empty store.</summary>
    public async Task LoadAsync(bool shufflesAll)
    {
        using var store = await open();
        int[] order = [.. Enumerable.Range(0, keys)];
        new Random(1).Shuffle(order.AsSpan(shufflesAll ? .. : Shuffled));
        var watch = Stopwatch.StartNew();
        foreach (var batch in order.Chunk(BatchSize))
        {
            await store.PutAsync([.. batch.Select(number => (Key(number), Value()))]);
        }

        Report("Load, s", watch.Elapsed.TotalSeconds);
    }

    /// <summary>Writes single pairs to an empty store.</summary>
    public async Task WriteAsync()
    {
        var watch = Stopwatch.StartNew();
        using var store = await open();
        await store.PutAsync(Key(0), Value());
        Report("Open an empty store and put, ms", watch.Elapsed.TotalMilliseconds);
        foreach (var (name, writers) in new[] { ("1 writer", 1), ("64 writers", 64) })
        {
            await WarmUpAsync(() => PutForAsync(store, writers, TimeSpan.FromSeconds(1)));
            var cpuBefore = Environment.CpuUsage.TotalTime;
            watch.Restart();
            var puts = await PutForAsync(store, writers, TimeSpan.FromSeconds(1));
            var (elapsed, cpu) = (watch.Elapsed, Environment.CpuUsage.TotalTime - cpuBefore);
            Report($"Durable put, {name}, µs", elapsed.TotalMicroseconds / puts);
            Report($"Durable put, {name}, CPU µs", cpu.TotalMicroseconds / puts);
        }
    }

    /// <summary>Opens the loaded store without measuring. RocksDB replays its WAL only at this first start.</summary>
    public async Task OpenAsync() => (await open()).Dispose();

    /// <summary>Opens and reads the loaded store.</summary>
    public async Task ReadAsync()
    {
        var watch = Stopwatch.StartNew();
        using var store = await open();
        Require(store.Get(Key(5)) == ValueBytes);
        Report("Open the loaded store and get, ms", watch.Elapsed.TotalMilliseconds);
        Report("Resident memory after opening, MB", Environment.WorkingSet / 1e6);
        Measure("Get, µs", () => store.Get(Key(Random.Shared.Next(keys))) == ValueBytes);
        Measure("Scan 100 keys written in order, µs", () => Scan(store, ..Shuffled.Start));
        Measure("Scan 100 keys written in random order, µs", () => Scan(store, Shuffled));
        var (first, last, end) = (Key(keys / 10), Key((keys / 5) - 1), Key(keys / 5));
        Measure("Last key of a tenth of the keys, µs", () => store.FindLast(first, end).SequenceEqual(last));
    }

    /// <summary>Repeats a second of work until the JIT compiler is almost idle.</summary>
    private static async Task WarmUpAsync(Func<Task> work)
    {
        TimeSpan before;
        do
        {
            before = JitInfo.GetCompilationTime();
            await work();
        }
        while (JitInfo.GetCompilationTime() - before > TimeSpan.FromMilliseconds(10));
    }

    private static bool Scan(IStore store, Range within)
    {
        var first = Random.Shared.Next(within.Start.Value, within.End.Value - ScannedKeys);
        return store.Scan(Key(first), Key(first + ScannedKeys)) == ScannedKeys * (KeyBytes + ValueBytes);
    }

    private static void Measure(string row, Func<bool> call)
    {
        Repeat(call, TimeSpan.FromSeconds(1));
        Report(row, Repeat(call, TimeSpan.FromSeconds(0.5)));
    }

    /// <summary>Repeats a call for some time, and returns the microseconds per call.</summary>
    private static double Repeat(Func<bool> call, TimeSpan duration)
    {
        var (watch, calls) = (Stopwatch.StartNew(), 0);
        for (; watch.Elapsed < duration; calls++)
        {
            Require(call());
        }

        return watch.Elapsed.TotalMicroseconds / calls;
    }

    private static void Require(bool isRight)
    {
        if (!isRight)
        {
            throw new InvalidOperationException("The store returned a wrong result.");
        }
    }

    private static void Report(string row, double figure) => Console.WriteLine($"{row}|{figure}");

    private static byte[] Key(int number) => Encoding.ASCII.GetBytes($"entries/{number:D8}");

    private static byte[] Value()
    {
        var value = new byte[ValueBytes];
        Random.Shared.NextBytes(value);
        return value;
    }

    /// <remarks>A blocking store keeps the thread of each writer. Vigil continues on the thread pool.</remarks>
    private async Task<int> PutForAsync(IStore store, int writers, TimeSpan duration)
    {
        var watch = Stopwatch.StartNew();
        var counts = await Task.WhenAll(Enumerable.Range(0, writers).Select(_ => Task.Factory
            .StartNew(PutAsync, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default)
            .Unwrap()));
        return counts.Sum();

        async Task<int> PutAsync()
        {
            var puts = 0;
            for (; watch.Elapsed < duration; puts++)
            {
                await store.PutAsync(Key(Random.Shared.Next(keys)), Value());
            }

            return puts;
        }
    }
}
