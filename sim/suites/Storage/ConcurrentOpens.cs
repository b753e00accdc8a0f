using Vigil.Raft;
using Vigil.Seams;
using Vigil.Sim.Harness;
using Vigil.Storage;

namespace Vigil.Sim.Suites;

/// <summary>Other processes that try to open a store that is open, or to replace one, which must fail.</summary>
internal static class ConcurrentOpens
{
    /// <summary>Possibly tries to open the directory.</summary>
    /// <exception cref="BrokenException">The directory was opened.</exception>
    public static async ValueTask TryAsync(IDisk disk, StorageOptions options, Func<string, int, int> below)
    {
        var rival = below("rival", 16);
        if (rival >= 14)
        {
            await (rival == 14 ? OpenAsync(disk, options) : CreateAsync(disk, options));
        }
    }

    /// <summary>Tries to create a store in a directory that has one, open or not.</summary>
    /// <exception cref="BrokenException">A store was created.</exception>
    public static ValueTask CreateAsync(IDisk disk, StorageOptions options) => RefusedAsync(
        () => LogOpener.CreateAsync(disk, StorageModel.Identity, new HardState(1, 1, 0), null, options),
        "a new store replaces one that exists");

    private static ValueTask OpenAsync(IDisk disk, StorageOptions options) => RefusedAsync(
        async () => (await LogOpener.OpenAsync(disk, StorageModel.Identity, options)).Store,
        "two processes have the directory open at once");

    private static async ValueTask RefusedAsync(Func<ValueTask<LogStore>> open, string otherwise)
    {
        try
        {
            using var second = await open();
        }
        catch (StorageException)
        {
            return;
        }

        throw new BrokenException(otherwise);
    }
}
