using System.CommandLine;
using Vigil.Client.Concurrency;

namespace Vigil.Cli.Concurrency;

/// <summary>The <c>lock</c> command.</summary>
internal static class LockCommand
{
    public static Command Create(Terminal terminal, ClientFlags flags)
    {
        var arguments = new Positionals("<lockname> [<command>…]", "The lock, and a command to run while it is held");
        var seconds = new Option<int>("--ttl")
        {
            Description = "Seconds after which others can get the lock if this process stops renewing it",
            DefaultValueFactory = _ => 10,
            HelpName = "seconds",
        };
        var command = new Command("lock", Examples.Append(
            "Acquires a named lock. Prints the lock's key, and holds the lock until Ctrl+C. If you give a command,"
            + " vigil runs it while holding the lock, and exits with the command's exit code. If the lock is lost,"
            + " vigil kills the command and its child processes, and exits with 1.\nThe command gets the environment"
            + " variables ETCD_LOCK_KEY and ETCD_LOCK_REV. ETCD_LOCK_REV increases with each holder",
            "vigil lock report",
            "vigil lock report --ttl 30 -- sh -c 'make report && echo done'"));
        arguments.AddTo(command);
        command.Options.Add(seconds);
        command.SetAction(async (parsed, _) =>
        {
            var printer = flags.Printer(parsed, terminal);
            string[] all = [.. arguments.ReadKeys(parsed)];
            if (all is not [var name, .. var words])
            {
                throw CliException.BadArguments(
                    "lock takes a lock name argument and an optional command to execute");
            }

            if (parsed.GetValue(seconds) is var wanted && wanted < 1)
            {
                throw CliException.BadArguments($"--ttl is {wanted}; it must be at least 1");
            }

            var child = words.Length == 0 ? null : new ChildCommand(words);
            if (child is not null)
            {
                ByteText.Demand("the lock name, which the command receives in ETCD_LOCK_KEY", name);
            }

            using var client = flags.Connect(parsed);
            var options = new SessionOptions { TimeToLive = TimeSpan.FromSeconds(wanted) };
            var key = new HeldKey(client, options, "session expired");
            return await key.UntilSignalAsync(async (session, interrupts) =>
            {
                var mutex = new DistributedMutex(session, ByteText.ToBytes(name));
                await using var held = await mutex.LockAsync(interrupts.Token);
                return child is null
                    ? await key.HoldAsync(session, held, printer, terminal, interrupts.Token)
                    : await interrupts.OutlastAsync(() => RunAsync(held, child));
            });
        });
        return command;
    }

    /// <remarks>Ctrl+C also reaches the child process, and the lock is held until that has exited.</remarks>
    private static async Task<int> RunAsync(LockHandle held, ChildCommand child)
    {
        var environment = new Dictionary<string, string>(StringComparer.Ordinal)
        {
            ["ETCD_LOCK_KEY"] = held.Key.ToStringUtf8(),
            ["ETCD_LOCK_REV"] = $"{held.Fence}",
        };
        var (exitCode, failure) = await child.RunAsync(environment, CancellationToken.None, kill: held.Lost);
        if (held.IsLost)
        {
            throw new CliException(
                "the lock was lost while the command ran, because its session expired or its key was deleted; the"
                + " command is stopped, and its work may be incomplete");
        }

        return failure is null ? ExitCodes.Success : throw new CliException(failure, exitCode);
    }
}
