using Vigil.Cli.Output;
using Vigil.Client;
using Vigil.Client.Concurrency;

namespace Vigil.Cli.Concurrency;

/// <summary>Holds a lock or a leadership until the command is stopped.</summary>
/// <param name="client">The client.</param>
/// <param name="options">The options of the session.</param>
/// <param name="loss">The error message if it was lost.</param>
internal sealed class HeldKey(VigilClient client, SessionOptions options, string loss)
{
    /// <summary>Runs work in a session, which Ctrl+C ends.</summary>
    /// <exception cref="CliException">
    /// The command was stopped while it was still waiting, or the session was lost.
    /// </exception>
    public async Task<int> UntilSignalAsync(Func<Session, Interrupts, Task<int>> work)
    {
        using var interrupts = new Interrupts();
        Session? session = null;
        try
        {
            session = await Session.OpenAsync(client, options, interrupts.Token);
            return await work(session, interrupts);
        }
        catch (OperationCanceledException) when (interrupts.Token.IsCancellationRequested)
        {
            throw new CliException("context canceled");
        }
        catch (SessionLostException)
        {
            throw new CliException(loss);
        }
        finally
        {
            // A lost session has nothing to release, and the server may be unreachable.
            if (session is { IsLost: false })
            {
                await session.DisposeAsync();
            }
        }
    }

    /// <summary>Prints the key and waits until the command is stopped.</summary>
    /// <param name="session">The session of the lock.</param>
    /// <param name="held">The lock, which the caller releases.</param>
    /// <param name="printer">Prints the key.</param>
    /// <param name="terminal">The output, which is flushed immediately.</param>
    /// <param name="cancellationToken">Cancelled when the command is stopped.</param>
    /// <exception cref="CliException">The lock was lost.</exception>
    public async Task<int> HoldAsync(
        Session session, LockHandle held, IPrinter printer, Terminal terminal, CancellationToken cancellationToken)
    {
        printer.Get(await client.GetAsync(KeySelector.Exactly(held.Key.Span), cancellationToken));
        await terminal.Out.FlushAsync(cancellationToken);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(held.Lost, cancellationToken);
        var end = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var registration = either.Token.Register(end.SetResult);
        await end.Task;
        return cancellationToken.IsCancellationRequested
            ? ExitCodes.Success
            : throw new CliException(session.IsLost ? loss : $"{loss}, or its key was deleted");
    }
}
