using System.CommandLine;

namespace Vigil.Cli.Users;

/// <summary>The <c>user add</c> and <c>user passwd</c> commands, which prompt for a password.</summary>
internal static class UserPasswordCommands
{
    public static Command Add(Terminal terminal, ClientFlags flags)
    {
        var arguments = new Positionals("user", "The user's name; name:password gives the password as well");
        var interactive = Interactive();
        var given = new Option<string>("--new-user-password")
        {
            Description = "The password; other users of this machine may be able to see it",
        };
        var none = Flag.Create(
            "--no-password",
            "Add the user without a password; the user authenticates with a client certificate whose common name is"
            + " the user name");
        var command = new Command("add", Examples.Append(
            "Adds a new user", "vigil user add root", "vigil user add service --no-password"));
        arguments.AddTo(command);
        command.Options.Add(interactive);
        command.Options.Add(given);
        command.Options.Add(none);
        command.SetAction(async (parsed, cancellationToken) =>
        {
            var printer = flags.Printer(parsed, terminal);
            if (arguments.Read(parsed) is not [var name])
            {
                throw CliException.BadArguments("user add command requires user name as its argument");
            }

            var password = parsed.GetValue(given);
            if (parsed.GetValue(none))
            {
                password = null;
            }
            else if (string.IsNullOrEmpty(password))
            {
                (name, password) = name.Split(':', 2) is [var user, var written]
                    ? (user, written)
                    : (name, Ask(terminal, name, parsed.GetValue(interactive)));
            }

            if (name.Length == 0)
            {
                throw CliException.BadArguments("empty user name is not allowed");
            }

            using var client = flags.Connect(parsed);
            var answer = await client.AddUserAsync(name, password, cancellationToken);
            printer.Changed($"User {name} created", answer.Header);
            return ExitCodes.Success;
        });
        return command;
    }

    public static Command Change(Terminal terminal, ClientFlags flags)
    {
        var arguments = new Positionals("user", "The user's name");
        var interactive = Interactive();
        var command = new Command(
            "passwd",
            Examples.Append("Changes a user's password, and invalidates the user's tokens", "vigil user passwd alice"));
        arguments.AddTo(command);
        command.Options.Add(interactive);
        command.SetAction(async (parsed, cancellationToken) =>
        {
            var printer = flags.Printer(parsed, terminal);
            if (arguments.Read(parsed) is not [var name])
            {
                throw CliException.BadArguments("user passwd command requires user name as its argument");
            }

            var password = Ask(terminal, name, parsed.GetValue(interactive));
            using var client = flags.Connect(parsed);
            var answer = await client.ChangePasswordAsync(name, password, cancellationToken);
            printer.Changed("Password updated", answer.Header);
            return ExitCodes.Success;
        });
        return command;
    }

    private static Option<bool> Interactive() => new("--interactive")
    {
        Description = "Prompt for the password; =false reads it as a line from stdin",
        DefaultValueFactory = _ => true,
    };

    private static string Ask(Terminal terminal, string user, bool isInteractive) =>
        isInteractive ? PasswordPrompt.ReadNew(terminal, user) : PasswordPrompt.ReadLine(terminal);
}
