using Vigil.Seams;
using Vigil.Storage;

namespace Vigil.Embedded.Hosting;

/// <summary>Creates stores on the seams that the caller's context supplies, instead of the real ones.</summary>
internal static class SuppliedEnvironment
{
    /// <summary>The zeros ahead of the WAL's end. With the usual MiB, they would be most of the disk's work.</summary>
    private const int FillBytes = 4 << 10;

    public static IStoreBackend CreateInMemory(IProcessSeams process, VigilStoreOptions options) =>
        BackendOf(process, StoreEngine.CreateInMemory(WithClock(process, options), EnvironmentOf(process)));

    public static async Task<IStoreBackend> OpenAsync(
        IProcessSeams process, string path, VigilStoreOptions options, CancellationToken cancellationToken)
    {
        var directory = process.OpenDirectory(path);
        var environment = EnvironmentOf(process) with
        {
            Storage = new() { ReadDisk = directory.MeasureSpace, FillBytes = FillBytes },
        };
        options = WithClock(process, options);
        var opening = options.ReadOnly
            ? StoreEngine.OpenReadOnlyAsync(OpenReadOnly(directory), options, environment, cancellationToken)
            : StoreEngine.OpenAsync(directory, options, environment, cancellationToken);
        return BackendOf(process, await opening);
    }

    private static StoreEnvironment EnvironmentOf(IProcessSeams process) => new(process.Time, process, process);

    private static VigilStoreOptions WithClock(IProcessSeams process, VigilStoreOptions options) =>
        options.TimeProvider == RealEnvironment.Time ? options with { TimeProvider = process.Time } : options;

    private static ReadOnlyLog OpenReadOnly(IDirectory directory) =>
        new(directory, directory.TryLockShared() ?? throw Refusals.InUse(directory));

    private static InterleavedBackend BackendOf(IProcessSeams process, StoreEngine engine) =>
        new(new LocalBackend(engine), process);
}
