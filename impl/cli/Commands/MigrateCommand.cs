using System.CommandLine;
using Vigil.Server.Hosting.Migration;

namespace Vigil.Cli.Commands;

/// <summary>
/// The <c>migrate</c> command, which converts the data of an etcd member to that of a Vigil member in a cluster with
/// the same members.
/// </summary>
internal static class MigrateCommand
{
    public static Command Create(Terminal terminal)
    {
        var arguments = new Positionals(
            "source", "A snapshot that etcdctl saved, or the data directory of a stopped member");
        var syntax = new RestoreSyntax();
        var command = new Command("migrate", Examples.Append(
            "Creates a Vigil data directory from etcd data. It includes all keys, their history, leases, users, roles"
            + " and members. Run this command once for each member, with the same source",
            "vigil migrate backup.db --data-dir /var/lib/vigil",
            "vigil migrate /var/lib/etcd --data-dir /var/lib/vigil",
            "vigil migrate backup.db --data-dir /var/lib/vigil --name a"));
        arguments.AddTo(command);
        syntax.AddTo(command);
        command.SetAction(async (parsed, cancellationToken) =>
        {
            if (arguments.Read(parsed) is not [var source])
            {
                throw CliException.BadArguments(
                    "migrate requires exactly one argument: etcd's snapshot or data directory");
            }

            var bump = syntax.ReadBump(parsed);
            var path = FindDatabase(source);
            var check = syntax.SkipsHashCheck(parsed) ? SumCheck.None : SumCheck.IfPresent;
            var log = FindLog(path);
            if (log is null && path != source)
            {
                throw new CliException(
                    $"etcd's WAL was not found next to {path}, so the database may lack etcd's last writes: migrate a"
                    + " snapshot from etcdctl snapshot save, or specify the database file to accept it as it is");
            }

            var backup = await BackupFile.ReadAsync(path, check, cancellationToken, log);
            var (directory, cluster, member) = syntax.Read(parsed, backup.Members);
            await BackupFile.RestoreAsync(backup, directory, cluster, member, bump, path, mayHaveLostWrites: false);
            BackupFile.Warn(backup, terminal);
            if (!syntax.SpecifiesMembers(parsed))
            {
                BackupFile.WarnOfMembers(backup, terminal);
            }

            var (store, auth) = (backup.Snapshot, backup.Auth);
            var members = string.Join(", ", cluster.Members.Select(one => one.Name));
            terminal.WriteLine(
                $"Migrated {path} to {directory}: revision {store.Revision + bump}, {store.Events.Count} key versions,"
                + $" {store.Leases.Count} leases, {auth?.Users.Count ?? 0} users, {auth?.Roles.Count ?? 0} roles");
            terminal.WriteLine(
                $"The directory is for member {member.Name} of {members};"
                + $" start it with: vigil serve --name {member.Name} --data-dir {directory}");
            return ExitCodes.Success;
        });
        return command;
    }

    /// <summary>Finds the database in a member's directory or below it; a file is returned unchanged.</summary>
    /// <exception cref="CliException">There is no database.</exception>
    private static string FindDatabase(string source)
    {
        if (!Directory.Exists(source))
        {
            return source;
        }

        return ((string[])["member/snap/db", "snap/db", "db"])
            .Select(path => Path.Combine(source, path))
            .FirstOrDefault(File.Exists)
            ?? throw new CliException($"{source} has no member/snap/db: it is not an etcd 3 data directory");
    }

    /// <summary>Finds the log that belongs to a database.</summary>
    /// <returns>Null if the file is not where etcd stores its database.</returns>
    private static string? FindLog(string database)
    {
        var log = Path.GetFullPath(Path.Combine(database, "../../wal"));
        return Path.GetFileName(database) == "db" && Directory.Exists(log) ? log : null;
    }
}
