using System.CommandLine;

namespace Vigil.Cli.Commands;

/// <summary>The <c>txn</c> command.</summary>
internal static class TxnCommand
{
    public static Command Create(Terminal terminal, ClientFlags flags)
    {
        var arguments = Positionals.None("txn command does not accept argument");
        var interactive = Flag.Create("--interactive", "Prompt for each part", "-i");
        var command = new Command("txn", Examples.Append(
            "Runs requests in one transaction. The command reads three parts from stdin: the comparisons, the requests"
            + " to run if all comparisons are true, and the requests to run otherwise. Write one item per line, and end"
            + " each part with an empty line",
            """printf 'mod("a") > "0"\n\nput a 5\nget a\n\nput a 6\n\n' | vigil txn"""));
        arguments.AddTo(command);
        command.Options.Add(interactive);
        command.SetAction(async (parsed, cancellationToken) =>
        {
            arguments.Read(parsed);
            var printer = flags.Printer(parsed, terminal);
            using var client = flags.Connect(parsed);
            using var lines = new ByteLines(terminal.In);
            var script = new TxnScript(lines, terminal, parsed.GetValue(interactive));
            printer.Txn(await client.TxnAsync(script.Read(), cancellationToken));
            return ExitCodes.Success;
        });
        return command;
    }
}
