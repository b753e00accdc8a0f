using System.CommandLine;
using Grpc.Core;
using Vigil.Api;
using Vigil.Cli.Go;
using Vigil.Cli.Output;
using Vigil.Client;
using Vigil.Seams;

namespace Vigil.Cli.Commands;

/// <summary>The <c>lease keep-alive</c> command.</summary>
internal static class LeaseKeepAliveCommand
{
    public static Command Create(Terminal terminal, ClientFlags flags)
    {
        var arguments = new Positionals("leaseID", "The lease ID, in hexadecimal");
        var once = Flag.Create("--once", "Renew the lease once and exit");
        var command = new Command("keep-alive", Examples.Append(
            "Renews a lease until Ctrl+C, or until the lease expires or is revoked",
            "vigil lease keep-alive 32695410dcc0ca06",
            "vigil lease keep-alive --once 32695410dcc0ca06"));
        arguments.AddTo(command);
        command.Options.Add(once);
        command.SetAction(async (parsed, _) =>
        {
            var printer = flags.Printer(parsed, terminal);
            var id = LeaseId.Read(arguments.Read(parsed), "lease keep-alive command needs lease ID as argument");
            using var client = flags.Connect(parsed);
            using var interrupts = new Interrupts();
            try
            {
                await (parsed.GetValue(once)
                    ? OnceAsync(client, id, printer, interrupts.Token)
                    : AlwaysAsync(client, id, FirstWait(parsed, flags), printer, terminal, interrupts.Token));
            }
            catch (OperationCanceledException) when (interrupts.Token.IsCancellationRequested)
            {
                return ExitCodes.Success;
            }
            catch (RpcException e)
            {
                throw new CliException(Failures.Describe(e), ExitCodes.BadConnection);
            }

            if (!parsed.GetValue(once) && flags.IsSimple(parsed))
            {
                terminal.WriteLine($"lease {id:x16} expired or revoked.");
            }

            return ExitCodes.Success;
        });
        return command;
    }

    private static async Task OnceAsync(
        VigilClient client,
        long id,
        IPrinter printer,
        CancellationToken cancellationToken)
    {
        var renewal = await client.KeepLeaseAliveOnceAsync(id, cancellationToken);
        if (renewal.TTL <= 0)
        {
            throw new CliException(EtcdErrors.LeaseNotFound.Message, ExitCodes.BadConnection);
        }

        printer.LeaseKeepAlive(renewal);
    }

    /// <summary>The time-out of the first response, before the lease's TTL is known; the same as in etcdctl.</summary>
    private static TimeSpan FirstWait(ParseResult parsed, ClientFlags flags) =>
        flags.DialTimeout(parsed) + TimeSpan.FromSeconds(1);

    /// <summary>Renews the lease until it has ended, or no server has answered for as long as its TTL.</summary>
    private static async Task AlwaysAsync(
        VigilClient client,
        long id,
        TimeSpan firstWait,
        IPrinter printer,
        Terminal terminal,
        CancellationToken cancellationToken)
    {
        using var isOver = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        await using var renewals = client.KeepLeaseAliveAsync(id, isOver.Token)
            .GetAsyncEnumerator(CancellationToken.None);
        var left = firstWait;
        while (await NextAsync(renewals, left, isOver, terminal) is { TTL: > 0 } renewal)
        {
            printer.LeaseKeepAlive(renewal);
            await terminal.Out.FlushAsync(cancellationToken);
            left = TimeSpan.FromSeconds(renewal.TTL);
        }
    }

    /// <returns>The next response; null if there was none within the remaining time or there will be no more.</returns>
    private static async Task<LeaseKeepAliveResponse?> NextAsync(
        IAsyncEnumerator<LeaseKeepAliveResponse> renewals,
        TimeSpan left,
        CancellationTokenSource isOver,
        Terminal terminal)
    {
        using var term = LongTimers.CancelAfter(left, TimeProvider.System);
        await using var end = term.Token.Register(isOver.Cancel);
        try
        {
            return await renewals.MoveNextAsync() ? renewals.Current : null;
        }
        catch (OperationCanceledException) when (term.IsCancellationRequested)
        {
            await terminal.Error.WriteLineAsync(
                $"Warning: no server has responded for {GoDuration.Format(left)}, so the lease may have expired");
            return null;
        }
    }
}
