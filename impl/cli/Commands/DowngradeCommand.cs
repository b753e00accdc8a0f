using System.CommandLine;
using Vigil.Api;
using Vigil.Server.Hosting;
using Vigil.Server.Starting;
using Vigil.Storage;
using DowngradeAction = Vigil.Api.DowngradeRequest.Types.DowngradeAction;

namespace Vigil.Cli.Commands;

/// <summary>
/// The <c>downgrade</c> commands: etcdctl's for clusters of etcd, and one for a directory of Vigil.
/// </summary>
internal static class DowngradeCommand
{
    public static Command Create(Terminal terminal, ClientFlags flags) => GroupCommand.Create(
        "downgrade",
        Examples.Append(
            "Prepares a downgrade to an earlier version. Only the data-dir command applies to Vigil; the other"
            + " commands are for clusters of etcd 3.5 and later",
            "vigil downgrade data-dir /var/lib/vigil",
            "vigil downgrade validate 3.5"),
        DataDir(terminal),
        Create(
            "validate",
            "Checks whether the cluster can be downgraded to a version", DowngradeAction.Validate, terminal, flags),
        Create("enable", "Starts a downgrade of the cluster to a version", DowngradeAction.Enable, terminal, flags),
        Create("cancel", "Cancels a downgrade in progress", DowngradeAction.Cancel, terminal, flags));

    private static Command DataDir(Terminal terminal)
    {
        var arguments = new Positionals("data-dir", "The data directory of a stopped member");
        var command = new Command("data-dir", Examples.Append(
            "Converts a stopped member's data directory to format 1, for the earlier builds that use that format",
            "vigil downgrade data-dir /var/lib/vigil"));
        arguments.AddTo(command);
        command.SetAction(async (parsed, _) =>
        {
            if (arguments.Read(parsed) is not [var directory])
            {
                throw CliException.BadArguments(
                    "downgrade data-dir requires exactly one argument: a member's --data-dir");
            }

            if (!Directory.Exists(directory))
            {
                throw new CliException($"open {directory}: no such directory");
            }

            try
            {
                var bytes = await DirectoryDowngrade.RunAsync(MemberDirectory.Open(directory));
                terminal.WriteLine(
                    $"Converted {directory}, with a snapshot of {bytes} bytes. Start the previous release on it;"
                    + " starting this release converts the directory back");
                return ExitCodes.Success;
            }
            catch (Exception e) when (e is IOException or StorageException or InvalidDataException or StartException)
            {
                throw new CliException(e.Message);
            }
        });
        return command;
    }

    private static Command Create(
        string name, string description, DowngradeAction action, Terminal terminal, ClientFlags flags)
    {
        var takesVersion = action != DowngradeAction.Cancel;
        var arguments = takesVersion
            ? new Positionals("target-version", "Such as 3.5")
            : Positionals.None("too many arguments");
        var command = new Command(
            name, Examples.Append(description, $"vigil downgrade {name}{(takesVersion ? " 3.5" : "")}"));
        arguments.AddTo(command);
        command.SetAction(async (parsed, cancellationToken) =>
        {
            var printer = flags.Printer(parsed, terminal);
            var given = arguments.Read(parsed);
            if (given.Count != (takesVersion ? 1 : 0))
            {
                throw CliException.BadArguments(
                    given.Count == 0 ? "TARGET_VERSION not provided" : "too many arguments");
            }

            using var client = flags.Connect(parsed);
            var request = new DowngradeRequest { Action = action, Version = takesVersion ? given[0] : "" };
            printer.Downgrade(name, await client.DowngradeAsync(request, cancellationToken));
            return ExitCodes.Success;
        });
        return command;
    }
}
