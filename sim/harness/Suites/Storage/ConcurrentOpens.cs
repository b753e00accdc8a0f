using Vigil.Raft;
using Vigil.Seams;
using Vigil.Storage;

namespace Vigil.Sim.Harness.Suites.Storage;

/// <summary>Other processes that try to open the directory of an open store, which must fail.</summary>
internal static class ConcurrentOpens
{
    /// <summary>Possibly tries to open the directory.</summary>
    /// <exception cref="BrokenException">The directory was opened.</exception>
    public static async ValueTask TryAsync(IDisk disk, StorageOptions options, Func<string, int, int> below)
    {
        var rival = below("rival", 16);
        if (rival < 14)
        {
            return;
        }

        try
        {
            using var second = rival == 14
                ? (await LogOpener.OpenAsync(disk, StorageModel.Identity, options)).Store
                : await LogOpener.CreateAsync(disk, StorageModel.Identity, new HardState(1, 1, 0), null, options);
        }
        catch (StorageException)
        {
            return;
        }

        throw new BrokenException("two processes have the directory open at once");
    }
}
