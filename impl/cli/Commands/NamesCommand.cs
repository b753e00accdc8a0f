using System.CommandLine;
using Vigil.Cli.Output;
using Vigil.Client;

namespace Vigil.Cli.Commands;

/// <summary>Creates commands of a group that take a fixed number of names and send one request.</summary>
internal sealed class NamesCommand(string group, Terminal terminal, ClientFlags flags)
{
    /// <summary>Sends the request and prints the response.</summary>
    public delegate Task Send(
        VigilClient client, IReadOnlyList<string> names, IPrinter printer, CancellationToken cancellationToken);

    /// <param name="name">The command's name.</param>
    /// <param name="description">The command's description.</param>
    /// <param name="names">The names of the arguments in order, separated by spaces; empty for none.</param>
    /// <param name="complaint">etcdctl's error text for a wrong number of arguments.</param>
    /// <param name="send">Called with the expected number of arguments.</param>
    public Command Create(string name, string description, string names, string complaint, Send send)
    {
        var count = names.Split(' ', StringSplitOptions.RemoveEmptyEntries).Length;
        var arguments = count == 0 ? Positionals.None(complaint) : new Positionals(names, "The names, in this order");
        var command = new Command(
            name, Examples.Append(description, $"vigil {group} {name} {names}".TrimEnd()));
        arguments.AddTo(command);
        command.SetAction(async (parsed, cancellationToken) =>
        {
            var printer = flags.Printer(parsed, terminal);
            var given = arguments.Read(parsed);
            if (given.Count != count)
            {
                throw CliException.BadArguments(complaint);
            }

            using var client = flags.Connect(parsed);
            await send(client, given, printer, cancellationToken);
            return ExitCodes.Success;
        });
        return command;
    }
}
