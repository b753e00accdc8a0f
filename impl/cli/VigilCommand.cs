using System.CommandLine;
using System.CommandLine.Parsing;
using Grpc.Core;
using Vigil.Api;
using Vigil.Cli.Commands;
using Vigil.Cli.Completion;
using Vigil.Cli.Concurrency;
using Vigil.Cli.Etcd;
using Vigil.Cli.Mirror;
using Vigil.Cli.Serve;
using Vigil.Cli.Users;
using Vigil.Cli.Watches;
using Vigil.Client;
using Vigil.Server.Hosting;
using Vigil.Storage;

namespace Vigil.Cli;

/// <summary>
/// Runs the command line: it prints the command's output, or an error on stderr with an exit code other than 0.
/// </summary>
internal static class VigilCommand
{
    /// <summary>Keys may start with an at sign, and short flags can't be combined.</summary>
    private static readonly ParserConfiguration Parsing =
        new() { EnablePosixBundling = false, ResponseFileTokenReplacer = null };

    /// <summary>The commands that never call a server, so that the global flags mean nothing to them.</summary>
    private static readonly string[] Local =
        [ServeCommand.Name, "migrate", "restore", "completion", "help", "options", "version"];

    /// <summary>The help of all commands.</summary>
    public static HelpPage Help { get; } = new(
        "vigil",
        command => Local.Contains(command.Name, StringComparer.Ordinal) ? "" : "Global flags: vigil options");

    public static async Task<int> RunAsync(string[] args, Terminal terminal)
    {
        try
        {
            return await RunToEndAsync(args, terminal);
        }
        catch (OutputClosedException)
        {
            return ExitCodes.OutputClosed;
        }
        catch (Exception e)
        {
            return LastResort.Report(e, args, terminal.Error);
        }
    }

    private static async Task<int> RunToEndAsync(string[] args, Terminal terminal)
    {
        var root = Create(terminal);
        ParseResult? parsed = null;
        ServeSettings? settings = null;
        try
        {
            if (args is [ServeCommand.Name, .. var flags] && !flags.Any(flag => flag is "--help" or "-h" or "-?"))
            {
                parsed = Parse(root, [ServeCommand.Name]);
                var read = ServeSettings.Read(parsed.CommandResult.Command, flags, Settings.All());
                if (read.IsFromFile)
                {
                    ServeCheck.AddProblems(read);
                }

                read.Problems.ThrowIfAny();
                settings = read;
                args = [ServeCommand.Name, .. settings.Words];
                foreach (var warning in settings.Warnings)
                {
                    terminal.Error.WriteLine($"Warning: {warning}");
                }
            }

            parsed = Parse(root, args);
            Check(parsed);
            await using var output = new StreamWriter(terminal.Out, leaveOpen: true) { NewLine = "\n" };
            return await parsed.InvokeAsync(new InvocationConfiguration
            {
                Output = output,
                EnableDefaultExceptionHandler = false,
                ProcessTerminationTimeout = null,
            });
        }
        catch (CliException e)
        {
            return Fail(terminal, settings?.Explain(e.Message) ?? e.Message, e.ExitCode, e.IsUsage ? parsed : null);
        }
        catch (RpcException e)
        {
            // etcdctl logs in when it connects, so a failed login is a connection error.
            return Fail(
                terminal,
                Failures.Describe(e),
                EtcdErrors.AuthFailed.Is(e) ? ExitCodes.BadConnection : ExitCodes.Error);
        }
        catch (WatchCanceledException e)
        {
            return Fail(terminal, e.Message);
        }
        catch (Exception e) when (e is ListenException or StartException or StorageException)
        {
            return Fail(
                terminal,
                settings?.Explain(e.Message) ?? e.Message,
                e is StartException { HasDiskFailed: true } ? ExitCodes.DiskFailed : ExitCodes.Error);
        }
        finally
        {
            await terminal.Out.FlushAsync(CancellationToken.None);
        }
    }

    /// <summary>Parses a command line. Errors are in the result, with one exception:</summary>
    /// <exception cref="CliException">A boolean flag has another value.</exception>
    public static ParseResult Parse(Command command, IReadOnlyList<string> words) =>
        command.Parse(Flag.InFull(command, words), Parsing);

    /// <summary>Creates all commands and their flags.</summary>
    internal static RootCommand Create(Terminal terminal)
    {
        var flags = new ClientFlags(terminal);
        var root = new RootCommand(
            "An etcd-compatible key-value store. This program contains the server and the commands of etcdctl.\nThe"
            + " help of each command has examples: vigil serve --help\n\nYou can also set a global flag with an"
            + " environment variable, such as VIGIL_WRITE_OUT or ETCDCTL_WRITE_OUT for --write-out. The command line"
            + " takes precedence over VIGIL_ variables, which take precedence over ETCDCTL_ variables. The watch"
            + " command also reads ETCDCTL_WATCH_KEY and ETCDCTL_WATCH_RANGE_END.")
        {
            ServeCommand.Create(terminal, flags),
            RequestCommands.Put(terminal, flags),
            RequestCommands.Get(terminal, flags),
            RequestCommands.Del(terminal, flags),
            TxnCommand.Create(terminal, flags),
            WatchCommand.Create(terminal, flags),
            LeaseCommand.Create(terminal, flags),
            CompactionCommand.Create(terminal, flags),
            DefragCommand.Create(terminal, flags),
            EndpointCommand.Create(terminal, flags),
            MemberCommand.Create(terminal, flags),
            MoveLeaderCommand.Create(terminal, flags),
            DowngradeCommand.Create(terminal, flags),
            MakeMirrorCommand.Create(terminal, flags),
            AlarmCommand.Create(terminal, flags),
            SnapshotCommand.Create(terminal, flags),
            HashKvCommand.Create(terminal, flags),
            MigrateCommand.Create(terminal),
            WalCommand.Create(terminal, flags),
            AuthCommand.Create(terminal, flags),
            UserCommand.Create(terminal, flags),
            RoleCommand.Create(terminal, flags),
            LockCommand.Create(terminal, flags),
            ElectCommand.Create(terminal, flags),
            CheckCommand.Create(terminal, flags),
            VersionCommand.Create(terminal),
        };
        root.Subcommands.Add(CompletionCommand.Create(terminal, root));
        root.Subcommands.Add(HelpCommands.Help(root));
        root.Subcommands.Add(HelpCommands.Options(root));
        flags.AddTo(root);
        Help.AddTo(root);

        // As in etcdctl.
        root.SetAction(parsed => Help.Invoke(parsed));
        return root;
    }

    /// <summary>Refuses an unknown command, and suggests a similar one.</summary>
    /// <exception cref="CliException">There is no such command.</exception>
    internal static void DemandCommand(ParseResult parsed)
    {
        var commands = parsed.CommandResult.Command.Subcommands;
        if (commands.Count == 0 || parsed.UnmatchedTokens is not [var unknown, ..])
        {
            return;
        }

        throw unknown.StartsWith('-')
            ? UnknownFlag(parsed, unknown)
            : new CliException(
                $"""unknown command "{unknown}" for "{PathOf(parsed)}" """.TrimEnd()
                + Spelling.Suggestion(unknown, commands.Select(command => command.Name)))
            { IsUsage = true };
    }

    /// <summary>The error for an unknown flag, with a similar one of the command.</summary>
    public static CliException UnknownFlag(ParseResult parsed, string name)
    {
        var known = new List<Option>();
        for (var at = parsed.CommandResult; at is not null; at = at.Parent as CommandResult)
        {
            known.AddRange(at.Command.Options.Where(
                one => !one.Hidden && (one.Recursive || at == parsed.CommandResult)));
        }

        var suggestion = Spelling.Suggestion(name.Split('=')[0], known.Select(one => one.Name));
        return new CliException($"unknown flag: {name}{suggestion}") { IsUsage = true };
    }

    internal static void Check(ParseResult parsed)
    {
        DemandCommand(parsed);
        var command = parsed.CommandResult.Command;
        if (parsed.Errors is [var error, ..])
        {
            throw new CliException(
                error.Message,
                command.Name == ServeCommand.Name ? ExitCodes.BadFlag : ExitCodes.Error)
            { IsUsage = true };
        }

        Flag.DemandText(parsed);
    }

    private static int Fail(
        Terminal terminal,
        string message,
        int exitCode = ExitCodes.Error,
        ParseResult? usage = null)
    {
        // Earlier output must precede the error if both go to the same place.
        terminal.Out.Flush();
        terminal.Error.WriteLine($"Error: {ByteText.Show(message)}");
        if (usage is not null)
        {
            terminal.Error.WriteLine($"Run '{PathOf(usage)} --help' for usage.");
        }

        return exitCode;
    }

    /// <summary>The full name of the command, without flags and arguments: <c>vigil lease grant</c>.</summary>
    private static string PathOf(ParseResult parsed)
    {
        var path = new List<string>();
        for (var result = parsed.CommandResult; result.Parent is CommandResult parent; result = parent)
        {
            path.Insert(0, result.Command.Name);
        }

        return string.Join(' ', ["vigil", .. path]);
    }
}
