using System.CommandLine;
using Vigil.Api;
using Vigil.Cli.Output;
using Vigil.Client;

namespace Vigil.Cli.Commands;

/// <summary>The <c>member</c> commands.</summary>
internal static class MemberCommand
{
    public static Command Create(Terminal terminal, ClientFlags flags) => GroupCommand.Create(
        "member",
        Examples.Append("Manages the members of the cluster", "vigil member list -w table"),
        MemberAddCommand.Create(terminal, flags),
        OfOne(
            "remove",
            "Removes a member from the cluster permanently. The member's data can't be used again",
            terminal,
            flags,
            async (id, client, printer, cancellationToken) =>
                printer.MemberRemove(id, await client.RemoveMemberAsync(id, cancellationToken))),
        MemberReplaceCommand.Create(terminal, flags),
        Update(terminal, flags),
        OfOne(
            "promote",
            "Promotes a learner to a voting member",
            terminal,
            flags,
            async (id, client, printer, cancellationToken) =>
                printer.MemberPromote(id, await client.PromoteMemberAsync(id, cancellationToken))),
        List(terminal, flags));

    private static Command OfOne(
        string name,
        string description,
        Terminal terminal,
        ClientFlags flags,
        Func<ulong, VigilClient, IPrinter, CancellationToken, Task> send)
    {
        var arguments = new Positionals("memberID", "The member ID, in hexadecimal");
        var command = new Command(name, Examples.Append(description, $"vigil member {name} c89feb932daef420"));
        arguments.AddTo(command);
        command.SetAction(async (parsed, cancellationToken) =>
        {
            var printer = flags.Printer(parsed, terminal);
            var id = MemberId.Read(arguments.Read(parsed));
            using var client = flags.Connect(parsed);
            await send(id, client, printer, cancellationToken);
            return ExitCodes.Success;
        });
        return command;
    }

    private static Command Update(Terminal terminal, ClientFlags flags)
    {
        var arguments = new Positionals("memberID", "The member ID, in hexadecimal");
        var urls =
            new Option<string>("--peer-urls") { Description = "The new peer URLs, separated by commas" };
        var command = new Command("update", Examples.Append(
            "Updates the peer URLs of a member",
            "vigil member update c89feb932daef420 --peer-urls=http://10.0.0.5:2380"));
        arguments.AddTo(command);
        command.Options.Add(urls);
        command.SetAction(async (parsed, cancellationToken) =>
        {
            var printer = flags.Printer(parsed, terminal);
            var id = MemberId.Read(arguments.Read(parsed));
            if (parsed.GetValue(urls) is not { Length: > 0 } text)
            {
                throw CliException.BadArguments("member peer urls not provided.");
            }

            using var client = flags.Connect(parsed);
            printer.MemberUpdate(id, await client.UpdateMemberAsync(id, text.Split(','), cancellationToken));
            return ExitCodes.Success;
        });
        return command;
    }

    private static Command List(Terminal terminal, ClientFlags flags)
    {
        var arguments = Positionals.None();
        var consistency = new Option<string>("--consistency")
        {
            Description = "The consistency level: s for one server's own view, or l for linearizable, which needs a"
                + " quorum",
            DefaultValueFactory = _ => "s",
        };
        consistency.CompletionSources.Add("s", "l");
        var command = new Command("list", Examples.Append(
            "Lists all members in the cluster: ID, status, name, peer addresses, client addresses, is learner",
            "vigil member list",
            "vigil member list -w table"));
        arguments.AddTo(command);
        command.Options.Add(consistency);
        command.SetAction(async (parsed, cancellationToken) =>
        {
            var printer = flags.Printer(parsed, terminal);
            arguments.Read(parsed);
            using var client = flags.Connect(parsed);
            var request = new MemberListRequest
            {
                Linearizable = !GetSyntax.IsSerializable(parsed.GetRequiredValue(consistency)),
            };
            printer.MemberList(await client.ListMembersAsync(request, cancellationToken));
            return ExitCodes.Success;
        });
        return command;
    }
}
