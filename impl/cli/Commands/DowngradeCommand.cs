using System.CommandLine;
using Vigil.Api;
using DowngradeAction = Vigil.Api.DowngradeRequest.Types.DowngradeAction;

namespace Vigil.Cli.Commands;

/// <summary>etcdctl's <c>downgrade</c> commands, for clusters of etcd.</summary>
internal static class DowngradeCommand
{
    public static Command Create(Terminal terminal, ClientFlags flags) => GroupCommand.Create(
        "downgrade",
        Examples.Append(
            "Prepares a downgrade of a cluster of etcd 3.5 or later to an earlier version",
            "vigil downgrade validate 3.5"),
        Create(
            "validate",
            "Checks whether the cluster can be downgraded to a version", DowngradeAction.Validate, terminal, flags),
        Create("enable", "Starts a downgrade of the cluster to a version", DowngradeAction.Enable, terminal, flags),
        Create("cancel", "Cancels a downgrade in progress", DowngradeAction.Cancel, terminal, flags));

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
