using Vigil.Core;
using Vigil.Replica;
using Vigil.Seams;
using Vigil.Seams.Hosting;
using Vigil.Storage;

namespace Vigil.Server.Hosting;

/// <summary>Opens and checks a member's data directory.</summary>
internal static class MemberDirectory
{
    /// <summary>Opens the directory; creates it with access for its owner only if it does not exist.</summary>
    /// <param name="path">The directory.</param>
    /// <param name="firstFile">A file that a new directory has from the start; null for none.</param>
    /// <exception cref="StartException">There can't be a directory with this path.</exception>
    /// <exception cref="IOException">The disk failed or is full.</exception>
    public static FileDisk Open(string path, string? firstFile = null)
    {
        try
        {
            return new FileDisk(path, firstFile);
        }
        catch (IOException e) when (!DiskErrors.IsUnrelatedToPath(e))
        {
            throw new StartException(
                $"cannot access data directory {path}: {Explain(e, path)}", e);
        }
    }

    /// <summary>The cause and a remedy, instead of the runtime's message, which may name a different file.</summary>
    private static string Explain(Exception cause, string path)
    {
        for (var above = Path.GetFullPath(path); above is not null; above = Path.GetDirectoryName(above))
        {
            if (File.Exists(above))
            {
                return $"{above} is a file; specify a directory for --data-dir";
            }
        }

        return cause switch
        {
            FileNotFoundException or DirectoryNotFoundException =>
                "no directory can be created there; specify another --data-dir",
            { InnerException: UnauthorizedAccessException } =>
                "permission denied; specify a --data-dir that this user may write to",
            _ => $"{cause.Message.TrimEnd('.')}; specify a --data-dir that this user may write to",
        };
    }

    /// <summary>The ids of the member that the directory belongs to; null if it is empty.</summary>
    /// <exception cref="StartException">The directory contains other data.</exception>
    /// <exception cref="StorageException">The data is damaged.</exception>
    public static async Task<StorageIdentity?> IdentityAsync(IDisk disk)
    {
        if (await LogOpener.IdentityAsync(disk) is { } identity)
        {
            return identity;
        }

        // Foreign files were already refused, but not directories, such as etcd's.
        var strange = FileDisk.FindForeignDirectory(disk.Name);
        return strange is null
            ? null
            : throw new StartException(
                $"{disk.Name} contains the directory {strange}, which is not Vigil's: set --data-dir to an empty"
                + " directory or to a member's data directory; to import etcd data use vigil migrate");
    }

    /// <summary>Checks that the files fit together, as a start does. Read-only, and without a lock.</summary>
    /// <returns>Why a start would refuse them; null if it would not.</returns>
    /// <exception cref="IOException">The disk can't be read.</exception>
    public static async Task<string?> FindRefusalAsync(IDisk disk)
    {
        while (true)
        {
            var names = await disk.ListAsync();
            try
            {
                await ReadAsync(disk);
                return null;
            }
            catch (Exception e) when (e is StorageException or InvalidDataException or FileNotFoundException)
            {
                // Otherwise a running member has replaced files meanwhile.
                if (names.SequenceEqual(await disk.ListAsync()))
                {
                    return e.Message;
                }
            }
        }
    }

    private static async Task ReadAsync(IDisk disk)
    {
        var identity = await LogOpener.IdentityAsync(disk)
            ?? throw Refusals.Missing(disk, $"{FileNames.Identity} is missing");
        var options = new StorageOptions { StateReader = MemberSnapshotReader.Create };
        var recovery = new LogRecovery(disk, identity, options);
        if ((await recovery.ReadAsync()).Snapshot is not { } snapshot)
        {
            return;
        }

        using var values = new ValueFiles(disk, new AtomicFileWriter(disk, options));
        await values.OpenAsync(recovery.Values);
        var manifest = MemberSnapshot.Of(snapshot).Store;
        values.Attach(manifest);
        _ = new WatchableStore().Build(manifest);
    }

    /// <summary>Prevents a member from running on another member's directory by mistake.</summary>
    /// <exception cref="StartException">The data belongs to a member with another name.</exception>
    internal static void CheckName(IDisk disk, StorageIdentity identity, Recovered recovered, string name)
    {
        if (recovered.Snapshot is not { } snapshot)
        {
            return;
        }

        var head = MemberSnapshot.Of(snapshot).Head;
        var self = head.Members.FirstOrDefault(member => member.ID == identity.MemberId);
        if (self is { Name.Length: > 0 } && self.Name != name
            && head.Members.Any(member => member.ID != identity.MemberId && member.Name == name))
        {
            throw new StartException(
                $"{disk.Name} holds the data of member {self.Name} ({identity.MemberId:x}), but --name is {name}, which"
                + " is another member: use a separate --data-dir for each member");
        }
    }
}
