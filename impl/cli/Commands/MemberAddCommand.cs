using System.CommandLine;
using Vigil.Api;
using Vigil.Cli.Go;
using Vigil.Client;

namespace Vigil.Cli.Commands;

/// <summary>The <c>member add</c> command.</summary>
internal static class MemberAddCommand
{
    public static Command Create(Terminal terminal, ClientFlags flags)
    {
        var arguments = new Positionals("name", "The name that the new member will be started with");
        var urls = new Option<string>("--peer-urls") { Description = "The peer URLs, separated by commas" };
        var learner = Flag.Create("--learner", "Add the member as a learner, which does not vote until it is promoted");
        var command = new Command("add", Examples.Append(
            "Adds a member to the cluster, and prints how to start it",
            "vigil member add d --peer-urls=http://10.0.0.4:2380",
            "vigil member add d --peer-urls=http://10.0.0.4:2380 --learner"));
        arguments.AddTo(command);
        command.Options.Add(urls);
        command.Options.Add(learner);
        command.SetAction(async (parsed, cancellationToken) =>
        {
            var printer = flags.Printer(parsed, terminal);
            var name = ReadName(arguments.Read(parsed));
            var peerUrls = parsed.GetValue(urls) is { Length: > 0 } text
                ? text
                : throw CliException.BadArguments("member peer urls not provided.");
            using var client = flags.Connect(parsed);
            var added = await client.AddMemberAsync(peerUrls.Split(','), parsed.GetValue(learner), cancellationToken);
            printer.MemberAdd(added);
            if (flags.IsSimple(parsed))
            {
                await PrintStartAsync(name, peerUrls, added, client, terminal, cancellationToken);
            }

            return ExitCodes.Success;
        });
        return command;
    }

    private static string ReadName(IReadOnlyList<string> arguments) => arguments switch
    {
        [var name] => name,
        [] => throw CliException.BadArguments("member name not provided."),
        _ => throw CliException.BadArguments("too many arguments" + string.Concat(arguments
            .Where(argument => argument.StartsWith("http", StringComparison.OrdinalIgnoreCase))
            .Select(url => $", did you mean --peer-urls={url}"))),
    };

    private static async Task PrintStartAsync(
        string name,
        string peerUrls,
        MemberAddResponse added,
        VigilClient client,
        Terminal terminal,
        CancellationToken cancellationToken)
    {
        var list = await client.ListMembersAsync(cancellationToken);
        while (list.Header.MemberId != added.Header.MemberId)
        {
            // Another server answered this time. After it has confirmed a read, it knows the new member.
            added.Header.MemberId = (await client.GetAsync("_", cancellationToken)).Header.MemberId;
            list = await client.ListMembersAsync(cancellationToken);
        }

        PrintStart(name, peerUrls, added.Member.ID, list.Members, terminal);
    }

    /// <summary>
    /// Prints the environment variables for a new member, with etcd's names; Vigil's flags are named alike.
    /// </summary>
    public static void PrintStart(string name, string peerUrls, ulong id, IEnumerable<Member> all, Terminal terminal)
    {
        // A member that has not started has no name yet, and the list needs one.
        var cluster = all.SelectMany(member => member.PeerURLs.Select(
            url => $"{(member.ID == id ? name : member.Name.Length > 0 ? member.Name : $"{member.ID:x}")}={url}"));
        terminal.WriteLine("");
        terminal.WriteLine($"ETCD_NAME={GoQuote.Quote(name)}");
        terminal.WriteLine($"ETCD_INITIAL_CLUSTER={GoQuote.Quote(string.Join(',', cluster))}");
        terminal.WriteLine($"ETCD_INITIAL_ADVERTISE_PEER_URLS={GoQuote.Quote(peerUrls)}");
        terminal.WriteLine("ETCD_INITIAL_CLUSTER_STATE=\"existing\"");
    }
}
