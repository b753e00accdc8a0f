using System.CommandLine;
using Vigil.Api;
using Vigil.Cli.Output;
using Vigil.Client.Concurrency;

namespace Vigil.Cli.Concurrency;

/// <summary>The <c>elect</c> command.</summary>
internal static class ElectCommand
{
    public static Command Create(Terminal terminal, ClientFlags flags)
    {
        var arguments = new Positionals(
            "<election-name> [<proposal>]", "The election, and the value to publish as its leader");
        var listens = Flag.Create("--listen", "Show each leader's key and value until Ctrl+C", "-l");
        var command = new Command("elect", Examples.Append(
            "Takes part in or observes a leader election. A candidate prints its key when it is elected, and resigns"
            + " on Ctrl+C",
            "vigil elect billing 10.0.0.7:8080",
            "vigil elect billing --listen"));
        arguments.AddTo(command);
        command.Options.Add(listens);
        command.SetAction(async (parsed, _) =>
        {
            var printer = flags.Printer(parsed, terminal);
            var (name, proposal) = Read(arguments.ReadKeys(parsed), parsed.GetValue(listens));
            using var client = flags.Connect(parsed);
            var key = new HeldKey(client, new SessionOptions(), "elect: session expired");
            return await key.UntilSignalAsync(async (session, interrupts) =>
            {
                var stop = interrupts.Token;
                var election = new LeaderElection(session, ByteText.ToBytes(name));
                if (proposal is null)
                {
                    return await ObserveAsync(election, printer, terminal, stop);
                }

                await using var leadership = await election.CampaignAsync(ByteText.ToBytes(proposal), stop);
                return await key.HoldAsync(session, leadership, printer, terminal, stop);
            });
        });
        return command;
    }

    /// <returns>The election's name, and the value to publish; null to only observe.</returns>
    private static (string Name, string? Proposal) Read(IReadOnlyList<string> arguments, bool listens)
    {
        if (arguments.Count is 0 or > 2)
        {
            throw CliException.BadArguments(
                "elect takes one election name argument and an optional proposal argument");
        }

        var proposal = arguments.ElementAtOrDefault(1);
        return listens == (proposal is null)
            ? (arguments[0], proposal)
            : throw CliException.BadArguments(
                listens ? "proposal given but -l is set" : "no proposal argument but -l not set");
    }

    private static async Task<int> ObserveAsync(
        LeaderElection election, IPrinter printer, Terminal terminal, CancellationToken cancellationToken)
    {
        try
        {
            await foreach (var said in election.ObserveAsync(cancellationToken))
            {
                printer.Get(new RangeResponse
                {
                    Header = new ResponseHeader { Revision = said.ModRevision },
                    Kvs = { said },
                    Count = 1,
                });
                await terminal.Out.FlushAsync(cancellationToken);
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            return ExitCodes.Success;
        }

        throw new CliException("elect: observer lost");
    }
}
