using System.Runtime.CompilerServices;
using Vigil.Embedded.Hosting;
using Vigil.Seams;

namespace Vigil.Embedded;

/// <content>The members that use the real clock, threads and file system.</content>
public sealed partial class VigilStore
{
    /// <summary>Creates an empty store whose data is lost when the process ends.</summary>
    /// <param name="options">The settings; null for the defaults.</param>
    public static VigilStore CreateInMemory(VigilStoreOptions? options = null) =>
        new(StoreEngine.CreateInMemory(VigilStoreOptions.Checked(options), RealEnvironment.Instance));

    /// <inheritdoc cref="OpenAsync(string, VigilStoreOptions?, CancellationToken)"/>
    public static Task<VigilStore> OpenAsync(string directory, CancellationToken cancellationToken = default) =>
        OpenAsync(directory, options: null, cancellationToken);

    /// <summary>Opens a durable store with all its acknowledged writes, or creates an empty store.</summary>
    /// <param name="directory">
    /// The data directory, which is created if necessary. It has the format of <c>vigil serve --data-dir</c>, and is
    /// locked until the store is disposed.
    /// </param>
    /// <param name="options">The settings; null for the defaults.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    /// <exception cref="Storage.StorageException">
    /// The directory is in use, is damaged, contains other files, or belongs to a cluster with several members.
    /// </exception>
    /// <exception cref="IOException">The directory can't be created, read or written.</exception>
    [OverloadResolutionPriority(1)] // Otherwise `new() { ... }` would be taken for a CancellationToken.
    public static Task<VigilStore> OpenAsync(
        string directory, VigilStoreOptions? options, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(directory);
        using (CallerContext.Leave())
        {
            return RealEnvironment.OpenAsync(directory, VigilStoreOptions.Checked(options), cancellationToken);
        }
    }

    /// <summary>Like <see cref="DisposeAsync"/>, but blocks the calling thread.</summary>
    public void Dispose() => DisposeAsync().AsTask().GetAwaiter().GetResult();
}
