using System.CommandLine;
using Vigil.Cli;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Cli;

/// <summary>The root command.</summary>
internal static class SimCommand
{
    /// <summary>The commands that measure Vigil and its simulator.</summary>
    public static readonly IReadOnlyList<string> MaintainerCommands = ["bugs", "etcd-bugs", "compare", "score"];

    private static readonly HelpPage Help = new(ThisProgram.Name, static command => command is RootCommand
        ? $"For the options and examples of a command: {ThisProgram.Name} <command> --help"
        : "");

    /// <summary>Runs a command line.</summary>
    /// <returns>The exit code, one of <see cref="ExitCodes"/>.</returns>
    public static async Task<int> RunAsync(string[] args)
    {
        var parsed = Create().Parse(args);
        var command = parsed.CommandResult.Command;
        if (CommandErrors.Find(parsed) is { } error)
        {
            await Console.Error.WriteLineAsync(error);
            await Console.Error.WriteLineAsync($"For help: {ThisProgram.Name} {PathOf(command)}--help");
            return ExitCodes.Unusable;
        }

        Watchdog.ReproduceWith(static _ => FailureSeed.None);
        try
        {
            // The library's own handler would only cancel a token, which most actions never look at.
            return await parsed.InvokeAsync(
                new InvocationConfiguration { EnableDefaultExceptionHandler = false, ProcessTerminationTimeout = null },
                Termination.Stop);
        }
        catch (OperationCanceledException)
        {
            return ExitCodes.Stopped;
        }
        catch (Exception failure) when (failure.GetBaseException() is NotDeterministicException leak)
        {
            await Console.Error.WriteLineAsync(leak.Message);
            return ExitCodes.Diverged;
        }
        catch (RunawayException runaway)
        {
            Console.Write(FailureSections.Abandoned(runaway, FailureSeed.None));
            return ExitCodes.Hung;
        }
        catch (Exception failure)
        {
            // The runtime's own exit code would mean that a law was broken.
            await Console.Error.WriteLineAsync($"This is a bug in the simulator; please report it.\n{failure}");
            return ExitCodes.Unusable;
        }
    }

    /// <summary>The names of a command and those above it, such as <c>audit replay</c>.</summary>
    public static string PathOf(Command command) => string.Concat(command.Parents.OfType<Command>()
        .Where(parent => parent is not RootCommand).Append(command).Where(one => one is not RootCommand)
        .Select(one => one.Name + " "));

    /// <summary>Creates all commands.</summary>
    public static RootCommand Create()
    {
        var root = new RootCommand(
            "Runs the deterministic simulation of Vigil, and finds race conditions in your .NET tests.")
        {
            RunCommand.Create(),
            ReplayCommand.Create(),
            ExplainCommand.Create(),
            TestCommand.Create(),
            CheckCommand.Create(),
            ShrinkCommand.Create(),
            SweepCommand.Create(),
            MergeCommand.Create(),
            ExhaustCommand.Create(),
            MutantsCommand.Create(),
            EtcdBugsCommand.Create(),
            CompareCommand.Create(),
            ScoreCommand.Create(),
            AuditCommand.Create(),
            ScoreWorkerCommand.Create(),
        };
        HelpPage.Group(root, "Run and replay", "run", "replay", "explain");
        HelpPage.Group(root, "Your tests", "test", "check");
        HelpPage.Group(root, "Vigil's simulation", "shrink", "sweep", "merge", "exhaust");
        HelpPage.Group(root, "Servers", "audit");
        HelpPage.Group(root, "For maintainers", [.. MaintainerCommands]);
        Examples.AddTo(root);
        Help.AddTo(root);
        root.SetAction(parsed => Help.Invoke(parsed));
        return root;
    }
}
