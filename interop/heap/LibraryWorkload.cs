using System.Globalization;
using Vigil.Core;
using Vigil.Embedded;

namespace Vigil.Interop.Heap;

/// <summary>A workload on an embedded store, in the process that has the heap limit.</summary>
internal sealed class LibraryWorkload(HeapCase test, VigilStore store, string folder)
    : Workload(test, store, Console.Out)
{
    protected override IEnumerable<Func<Task<string>>> OwnSteps => [BackUpAsync];

    /// <summary>Runs the workload, and prints the number of keys as its last line.</summary>
    public static async Task FillAsync(HeapCase test, string folder)
    {
        var store = test.Subject == Subject.InMemory
            ? VigilStore.CreateInMemory()
            : await VigilStore.OpenAsync(Path.Combine(folder, "data"));
        long keys;
        await using (var workload = new LibraryWorkload(test, store, folder))
        {
            keys = await workload.RunAsync();
        }

        // A store that isn't disposed leaves its directory as a killed process does.
        await (test.Subject == Subject.InMemory ? RecoverAsync(store, keys)
            : test.Chance(50) ? store.DisposeAsync().AsTask()
            : Task.CompletedTask);
        Console.WriteLine(keys.ToString(CultureInfo.InvariantCulture));
    }

    /// <summary>Opens the directory of <see cref="FillAsync"/>, empties the store, and uses it again.</summary>
    public static async Task ReopenAsync(string folder, long keys)
    {
        await using var store = await VigilStore.OpenAsync(Path.Combine(folder, "data"));
        await RecoverAsync(store, keys);
    }

    protected override async Task ReadWatchAsync(string prefix, bool hasPrevious)
    {
        var options = StoreWatchOptions.For(KeyRange.Prefix(prefix)) with { PrevKv = hasPrevious };
        await Store.WatchAsync(options, Ending).CountAsync(Ending);
    }

    protected override void CheckFull(string rejection)
    {
        if (rejection.Contains("would need", StringComparison.Ordinal)
            && GC.GetTotalMemory(forceFullCollection: true) is var used && used < Test.HeapBytes / 5)
        {
            throw new InvalidOperationException($"Only {used >> 20} MiB of the heap are in use: {rejection}");
        }
    }

    private async Task<string> BackUpAsync()
    {
        var backup = Path.Combine(folder, "backup");
        var revision = await Store.BackupAsync(backup);
        Directory.Delete(backup, recursive: true);
        return $"backs up revision {revision}";
    }
}
