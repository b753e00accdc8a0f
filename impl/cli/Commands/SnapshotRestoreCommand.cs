using System.CommandLine;
using Vigil.Server.Hosting.Migration;

namespace Vigil.Cli.Commands;

/// <summary>
/// The <c>snapshot restore</c> and <c>snapshot status</c> commands, which work on a file without a server.
/// </summary>
internal static class SnapshotRestoreCommand
{
    public static Command Create(Terminal terminal)
    {
        var arguments = new Positionals("filename", "A snapshot file from Vigil or etcd");
        var syntax = new RestoreSyntax();
        var command = new Command("restore", Examples.Append(
            "Restores a snapshot to a data directory, on which serve starts a new cluster. Run this command once for"
            + " each member, with the same file",
            "vigil snapshot restore backup.db --data-dir /var/lib/vigil",
            "vigil snapshot restore backup.db --data-dir a --name a --initial-advertise-peer-urls http://10.0.0.1:2380 "
            + "\\\n    --initial-cluster a=http://10.0.0.1:2380,b=http://10.0.0.2:2380,c=http://10.0.0.3:2380"));
        arguments.AddTo(command);
        syntax.AddTo(command);
        command.SetAction(async (parsed, cancellationToken) =>
        {
            if (arguments.Read(parsed) is not [var path])
            {
                throw CliException.BadArguments("snapshot restore requires exactly one argument");
            }

            var bump = syntax.ReadBump(parsed);
            var (directory, cluster, member) = syntax.Read(parsed, []);
            var check = syntax.SkipsHashCheck(parsed) ? SumCheck.None : SumCheck.Required;
            var backup = await BackupFile.ReadAsync(path, check, cancellationToken);
            await BackupFile.RestoreAsync(backup, directory, cluster, member, bump, path, mayHaveLostWrites: true);
            BackupFile.Warn(backup, terminal);
            terminal.WriteLine(
                $"Snapshot {path} restored to {directory}: revision {backup.Snapshot.Revision + bump},"
                + $" member {member.ID:x} ({member.Name}) of cluster {backup.ClusterIdOf(cluster, bump):x}");
            return ExitCodes.Success;
        });
        return command;
    }

    public static Command CreateStatus(Terminal terminal, ClientFlags flags)
    {
        var arguments = new Positionals("filename", "A snapshot file from Vigil or etcd");
        var command = new Command("status", Examples.Append(
            "Prints the status of a snapshot file: hash, revision, total keys, total size",
            "vigil snapshot status backup.db -w table"));
        arguments.AddTo(command);
        command.SetAction(async (parsed, cancellationToken) =>
        {
            var printer = flags.Printer(parsed, terminal);
            if (arguments.Read(parsed) is not [var path])
            {
                throw CliException.BadArguments("snapshot status requires exactly one argument");
            }

            if (!File.Exists(path))
            {
                throw new CliException($"stat {path}: no such file or directory");
            }

            var backup = await BackupFile.ReadAsync(path, SumCheck.IfPresent, cancellationToken);
            printer.SnapshotStatus(new Output.SnapshotStatus(
                backup.Hash, backup.Revision, backup.TotalKeys, backup.Bytes, backup.Version));
            return ExitCodes.Success;
        });
        return command;
    }
}
