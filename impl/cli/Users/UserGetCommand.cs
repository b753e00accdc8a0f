using System.CommandLine;

namespace Vigil.Cli.Users;

/// <summary>The <c>user get</c> command.</summary>
internal static class UserGetCommand
{
    public static Command Create(Terminal terminal, ClientFlags flags)
    {
        var arguments = new Positionals("user", "The user's name");
        var detail = Flag.Create("--detail", "Show permissions of roles granted to the user");
        var command = new Command("get", Examples.Append(
            "Shows the roles of a user", "vigil user get alice", "vigil user get alice --detail"));
        arguments.AddTo(command);
        command.Options.Add(detail);
        command.SetAction(async (parsed, cancellationToken) =>
        {
            var printer = flags.Printer(parsed, terminal);
            if (arguments.Read(parsed) is not [var name])
            {
                throw CliException.BadArguments("user get command requires user name as its argument");
            }

            using var client = flags.Connect(parsed);
            var user = await client.GetUserAsync(name, cancellationToken);
            if (!parsed.GetValue(detail))
            {
                printer.UserGet(name, user);
                return ExitCodes.Success;
            }

            terminal.WriteLine($"User: {name}");
            foreach (var role in user.Roles)
            {
                terminal.WriteLine("");
                printer.RoleGet(role, await client.GetRoleAsync(role, cancellationToken));
            }

            return ExitCodes.Success;
        });
        return command;
    }
}
