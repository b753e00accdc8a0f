using Vigil.Cli.Check;
using Vigil.Core;
using Vigil.Replica;
using Vigil.Seams.Hosting;
using Vigil.Server.Hosting;
using Vigil.Server.Hosting.Migration;
using Vigil.Storage;

namespace Vigil.Cli.Commands;

/// <summary>Reads snapshot files and restores them to data directories, with error messages for the user.</summary>
internal static class BackupFile
{
    /// <summary>The size from which reading takes long enough for a progress bar, about a second.</summary>
    private const long LongBytes = 100_000_000;

    /// <inheritdoc cref="Backup.ReadAsync"/>
    /// <exception cref="CliException">The file can't be read, is not a snapshot, or is damaged.</exception>
    public static Task<Backup> ReadAsync(
        string path, SumCheck check, CancellationToken cancellationToken, string? log = null) => TryAsync(path, () =>
    {
        var length = new FileInfo(path).Length;
        return length < LongBytes
            ? Backup.ReadAsync(path, check, cancellationToken, log)
            : ProgressBar.ShowAsync(
                2.0 * length, advance => Backup.ReadAsync(path, check, cancellationToken, log, advance));
    });

    /// <inheritdoc cref="Backup.HashAsync"/>
    /// <exception cref="CliException">The file can't be read, is not a snapshot, or is damaged.</exception>
    public static Task<HashResult> HashAsync(string path, long revision, CancellationToken cancellationToken) =>
        TryAsync(path, () => Backup.HashAsync(path, revision, cancellationToken));

    /// <summary>Creates a member's data directory.</summary>
    /// <param name="backup">The snapshot to restore.</param>
    /// <param name="directory">The directory to create.</param>
    /// <param name="cluster">The new cluster.</param>
    /// <param name="member">The member that the directory is for.</param>
    /// <param name="bump">The number of revisions to advance the store by.</param>
    /// <param name="path">The snapshot's file, for error messages.</param>
    /// <param name="mayHaveLostWrites">Whether the source may have had later writes.</param>
    /// <exception cref="CliException">The directory can't be created.</exception>
    public static async Task RestoreAsync(
        Backup backup,
        string directory,
        InitialCluster cluster,
        Api.Member member,
        long bump,
        string path,
        bool mayHaveLostWrites)
    {
        try
        {
            var disk = MemberDirectory.Open(directory, FileNames.UnfinishedCopy);
            if (FileDisk.FindForeignDirectory(directory) is { } foreign && await LogOpener.IdentityAsync(disk) is null)
            {
                throw Refusals.Foreign(disk, foreign);
            }

            await backup.RestoreAsync(disk, cluster, member, bump, mayHaveLostWrites);
        }
        catch (StorageException e)
        {
            throw new CliException($"""data-dir "{directory}" not empty or could not be read: {e.Message}""");
        }
        catch (InvalidDataException e)
        {
            throw new CliException($"{path}: {e.Message}");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new CliException($"could not write {directory}: {e.Message}; fix the cause, and repeat the command");
        }
    }

    /// <summary>Warns about alarms of the source cluster, which are not restored.</summary>
    public static void Warn(Backup backup, Terminal terminal)
    {
        foreach (var alarm in backup.Alarms.Distinct())
        {
            terminal.Error.WriteLine(alarm == "CORRUPT"
                ? "Warning: etcd had the alarm CORRUPT, because its members' data differed: compare this data with"
                    + " another member's"
                : $"Warning: etcd had the alarm {alarm}, which is not restored");
        }
    }

    /// <summary>
    /// Warns that some of the members may not exist any more. Up to version 3.5, etcd does not read them from its
    /// database, which may contain outdated ones after a restore.
    /// </summary>
    public static void WarnOfMembers(Backup backup, Terminal terminal)
    {
        if (backup is { Version: "", Members.Count: > 1 })
        {
            terminal.Error.WriteLine(
                $"Warning: the new cluster has the members {string.Join(", ", backup.Members.Select(one => one.Name))},"
                + " as listed in etcd's database. If etcdctl member list shows fewer members, migrate again with"
                + " --initial-cluster");
        }
    }

    private static async Task<T> TryAsync<T>(string path, Func<Task<T>> read)
    {
        try
        {
            return await read();
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            throw new CliException($"open {path}: no such file or directory");
        }
        catch (IOException e) when (FileLock.IsHeld(e))
        {
            throw new CliException(
                $"{path} is in use by etcd: stop etcd first, or make a copy with etcdctl snapshot save");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            throw new CliException($"{path}: {e.Message}");
        }
    }
}
