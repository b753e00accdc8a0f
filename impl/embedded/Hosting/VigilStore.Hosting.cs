using System.Runtime.CompilerServices;
using Vigil.Embedded.Hosting;
using Vigil.Seams;
using Vigil.Storage;

namespace Vigil.Embedded;

/// <content>The members that choose the clock, the threads and the file system.</content>
public sealed partial class VigilStore
{
    /// <summary>Creates an empty store that keeps its data only in memory.</summary>
    /// <param name="options">The settings, or <see langword="null"/> to use the defaults.</param>
    public static VigilStore CreateInMemory(VigilStoreOptions? options = null)
    {
        options = VigilStoreOptions.Checked(options);
        return IProcessSeams.Current is { } process
            ? new VigilStore(SuppliedEnvironment.CreateInMemory(process, options))
            : new VigilStore(StoreEngine.CreateInMemory(options, RealEnvironment.Instance));
    }

    /// <inheritdoc cref="OpenAsync(string, VigilStoreOptions?, CancellationToken)"/>
    public static Task<VigilStore> OpenAsync(string directory, CancellationToken cancellationToken = default) =>
        OpenAsync(directory, options: null, cancellationToken);

    /// <summary>
    /// Opens a durable store and recovers all its acknowledged writes, or creates an empty durable store.
    /// </summary>
    /// <param name="directory">
    /// The data directory, which is created if necessary. The directory has the same format as the directory of
    /// <c>vigil serve --data-dir</c>. It stays locked until you dispose the store.
    /// </param>
    /// <param name="options">The settings, or <see langword="null"/> to use the defaults.</param>
    /// <param name="cancellationToken">A token that cancels the operation.</param>
    /// <exception cref="StorageException">
    /// The directory is in use, is damaged, contains other files or an unfinished copy, or belongs to a cluster with
    /// several members. <see cref="StorageException.Error"/> tells which.
    /// </exception>
    /// <exception cref="IOException">The directory cannot be created, read or written.</exception>
    [OverloadResolutionPriority(1)] // Otherwise `new() { ... }` would be taken for a CancellationToken.
    public static Task<VigilStore> OpenAsync(
        string directory, VigilStoreOptions? options, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(directory);
        using (CallerContext.Leave())
        {
            return OpenDirectoryAsync(directory, VigilStoreOptions.Checked(options), cancellationToken);
        }
    }

    /// <summary>Copies the store, with its history and leases, while it serves other requests.</summary>
    /// <param name="directory">
    /// A new or empty directory. It becomes a data directory that
    /// <see cref="OpenAsync(string, CancellationToken)"/> can open.
    /// </param>
    /// <param name="cancellationToken">A token that cancels the operation.</param>
    /// <returns>The revision of the copy, which includes all writes that completed before this call.</returns>
    /// <remarks>
    /// A copy that fails frees its disk space. It can't be opened, and you can repeat the call with the same directory.
    /// To check a copy, open it with <see cref="VigilStoreOptions.ReadOnly"/>. Opening it for writing restores it.
    /// </remarks>
    /// <exception cref="StorageException">The directory is not empty, or a file is unreadable.</exception>
    /// <exception cref="IOException">The directory cannot be created or written.</exception>
    /// <exception cref="NotSupportedException">The store is on a server.</exception>
    public Task<long> BackupAsync(string directory, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(directory);
        using (CallerContext.Leave())
        {
            var engine = _backend.Engine
                ?? throw new NotSupportedException("The store is on a server. Back it up with `vigil snapshot save`.");
            return IProcessSeams.Current is { } process
                ? engine.BackupAsync(process.OpenDirectory(directory), cancellationToken)
                : RealEnvironment.BackupAsync(engine, directory, cancellationToken);
        }
    }

    /// <summary>Closes the store like <see cref="DisposeAsync"/>, but blocks the calling thread.</summary>
    public void Dispose() => DisposeAsync().AsTask().GetAwaiter().GetResult();

    private static async Task<VigilStore> OpenDirectoryAsync(
        string directory, VigilStoreOptions options, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        try
        {
            return new VigilStore(IProcessSeams.Current is { } process
                ? await SuppliedEnvironment.OpenAsync(process, directory, options, cancellationToken)
                : await RealEnvironment.OpenAsync(directory, options, cancellationToken));
        }
        catch (StorageException e) when (e.LibraryMessage is not null)
        {
            throw e.ForLibrary();
        }
        catch (InvalidDataException e)
        {
            throw new StorageException($"{Path.GetFullPath(directory)}: {e.Message} {Refusals.OpenBackup}", e);
        }
    }
}
