using System.CommandLine;
using System.CommandLine.Help;

namespace Vigil.Cli.Commands;

/// <summary>The <c>help</c> and <c>options</c> commands, which show the same as <c>--help</c>.</summary>
internal static class HelpCommands
{
    public static Command Help(RootCommand root)
    {
        var arguments = new Positionals("[<command>]", "The command; omit it to list all commands");
        var command = new Command("help", Examples.Append(
            "Shows the help of a command", "vigil help", "vigil help lease grant"));
        arguments.AddTo(command);
        command.SetAction(parsed =>
        {
            var about = VigilCommand.Parse(root, arguments.Read(parsed));
            VigilCommand.DemandCommand(about);
            VigilCommand.Help.Write(about.CommandResult.Command, parsed.InvocationConfiguration.Output);
            return ExitCodes.Success;
        });
        return command;
    }

    public static Command Options(RootCommand root)
    {
        var command = new Command("options", Examples.Append(
            "Shows the global flags. They can precede or follow any command except serve",
            "vigil options"));
        command.SetAction(parsed => HelpPage.WriteTable(
            parsed.InvocationConfiguration.Output, "Global flags",
            root.Options.Where(option => option is { Recursive: true, Hidden: false } and not HelpOption)));
        return command;
    }
}
