namespace Vigil.Seams;

/// <summary>Represents a directory of files on persistent storage. The directory has no subdirectories.</summary>
/// <remarks>
/// <para>Implementations are thread-safe, but each file must have only one user at a time.</para>
/// <para>
/// The contract assumes a worst-case file system. The content of a file is durable only after
/// <see cref="IDiskFile.SyncAsync"/>. Creating, renaming or deleting a file is durable only after
/// <see cref="SyncAsync"/>.
/// </para>
/// <para>
/// Every method throws an <see cref="IOException"/> if the device fails. The operation may or may not have taken effect
/// in that case.
/// </para>
/// <para>
/// The production implementation uses a real directory. The simulated implementation tracks which writes were synced.
/// After a simulated crash, it keeps an arbitrary part of the unsynced writes.
/// </para>
/// </remarks>
public interface IDisk
{
    /// <summary>Gets the location of the directory, for use in messages.</summary>
    string Name { get; }

    /// <summary>Lists the names of all files, in ordinal order.</summary>
    ValueTask<IReadOnlyList<string>> ListAsync();

    /// <summary>Opens a file for reading and writing.</summary>
    /// <param name="name">The name of the file, without a path.</param>
    /// <param name="create"><see langword="true"/> to create an empty file if the file does not exist.</param>
    /// <exception cref="FileNotFoundException">
    /// The file does not exist, and <paramref name="create"/> is <see langword="false"/>.
    /// </exception>
    ValueTask<IDiskFile> OpenAsync(string name, bool create);

    /// <summary>Renames a file, which must not be open.</summary>
    /// <remarks>If a file with the new name exists, it is replaced atomically.</remarks>
    /// <exception cref="FileNotFoundException">There is no file named <paramref name="from"/>.</exception>
    ValueTask RenameAsync(string from, string to);

    /// <summary>Deletes a file, which must not be open.</summary>
    /// <remarks>This method does nothing if the file does not exist.</remarks>
    ValueTask DeleteAsync(string name);

    /// <summary>Makes all previous create, rename and delete operations in the directory durable.</summary>
    ValueTask SyncAsync();

    /// <summary>Locks the directory for exclusive use by this process.</summary>
    /// <returns>The lock, or <see langword="null"/> if another process holds the lock.</returns>
    /// <remarks>The directory stays locked until you dispose the lock or the process exits.</remarks>
    /// <exception cref="IOException">The device failed.</exception>
    ValueTask<IDisposable?> LockAsync();
}
