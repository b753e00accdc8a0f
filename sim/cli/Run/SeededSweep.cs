using System.CommandLine;
using System.Globalization;
using Vigil.Seams;
using Vigil.Sim.Harness.Clusters;
using Vigil.Sim.Harness.Instrumentation;
using Vigil.Sim.Harness.Mutation;
using Vigil.Sim.Harness.Reports;
using Vigil.Sim.Harness.Search;
using Vigil.Sim.Strategies;
using Vigil.Sim.Testing;
using Vigil.Sim.Testing.Hosting;

namespace Vigil.Sim.Cli.Run;

/// <summary>What <c>run</c> and <c>replay --seed</c> share: the options of executions, and their failures.</summary>
/// <param name="command">The options that decide the executions.</param>
/// <param name="first">The first seed.</param>
internal sealed class SeededSweep(SeedCommand command, ulong first)
{
    private const int MaxShrinking = 20_000;

    /// <summary>The options of the sweep, with the default limits.</summary>
    public SweepOptions Options { get; } =
        new() { Seed = first, Mutant = command.Mutant, Strategy = command.Strategy, Scope = command.Scope };

    /// <summary>The mutant that is switched on.</summary>
    public ActiveMutant Mutants { get; } =
        ActiveMutant.Find(command.Mutant) ?? throw Invariant.Unreachable("The mutant is unknown.");

    /// <summary>Reads the options; null, after an error message, when one is invalid.</summary>
    public static SeededSweep? Read(ParseResult parsed, ulong first, Strategy strategy)
    {
        if (SearchOptions.ReadMutant(parsed) is not { } mutant || SearchOptions.ReadMembers(parsed) is not { } members)
        {
            return null;
        }

        var isSlow = parsed.GetValue(RunCommand.Slowly);
        if (isSlow && members.Length == 0)
        {
            SearchOptions.ReportError("--slowly is for clusters: also give --members.");
            return null;
        }

        return new SeededSweep(new SeedCommand(strategy, mutant, members, isSlow), first);
    }

    /// <summary>Runs executions, and reports one that throws or has a step that does not end.</summary>
    /// <param name="stepSeconds">The real time that a step may take; 0 for no limit.</param>
    /// <param name="run">Runs them, and returns the exit code.</param>
    /// <returns>The exit code.</returns>
    public int Watch(int stepSeconds, Func<int> run)
    {
        var exitCode = ExitCodes.Held;
        try
        {
            var hung = Watchdog.Run(TimeSpan.FromSeconds(stepSeconds), () => exitCode = run());
            return hung is null ? exitCode : Report(hung);
        }
        catch (ExecutionFailedException failure)
        {
            Console.Error.Write(
                $"{failure.Message}\n{failure.InnerException}\n{FailureSections.BySeed(CommandFor(failure.Seed))}");
            return ExitCodes.Broken;
        }
    }

    /// <summary>Prints and saves a failure as it was found; then shrinks it, and does both again.</summary>
    /// <param name="failure">The execution.</param>
    /// <param name="found">Its schedule.</param>
    /// <param name="execution">Its number, from 1.</param>
    /// <param name="bySeed">The command that brings it back from its seed.</param>
    /// <returns>The exit code.</returns>
    public static int Report(ExecutionReport failure, Schedule found, int execution, string bySeed)
    {
        string? path = null;
        Termination.Shield(() =>
        {
            path = FailureFiles.Save(found);
            Console.Write(string.Create(
                CultureInfo.InvariantCulture,
                $"A law broke in execution {execution}.\n{FailureText.WriteFound(failure, path, bySeed)}"
                + $"Shrinking it …\n\n"));
        });
        var smallest = SweepFailures.Shrink(failure, new ActiveMutant(found.Mutant), MaxShrinking);
        var schedule = found.As(smallest);
        path = path is not null && FailureFiles.Replace(path, schedule) ? path : null;
        Console.Write(FailureText.Write(smallest, schedule, failure.Workload.Size, path, ThisProgram.Anywhere, bySeed));
        return ExitCodes.Broken;
    }

    /// <summary>The same for a failure of this sweep, with its seed.</summary>
    public int Report(ExecutionReport failure, ulong seed, int execution) => Report(
        failure, Schedule.Of(failure, command.Mutant, seed, command.Strategy.ToString()), execution, CommandFor(seed));

    private string CommandFor(ulong seed) => command.For(ThisProgram.Anywhere, seed, first);

    private int Report(HungStep hung)
    {
        var step = hung.Scheduler;
        var where = hung.Seed is { } seed
            ? $"in the execution of seed 0x{seed:x}. The command below runs it again"
            : "while a failure was shrunk, or in a guided search. The same command runs it again";
        Console.Error.Write(string.Create(
            CultureInfo.InvariantCulture,
            $"A step did not end in {hung.Limit.TotalSeconds} s of real time: step {step.Steps}, "
            + $"{step.DescribeStep()}, {where}; with --step-seconds 0 it stays for a debugger. Look for a call that "
            + $"blocks, and for a loop that awaits nothing.\n"
            + $"{FailureSections.BySeed(hung.Seed is { } known ? CommandFor(known) : null)}"));
        return ExitCodes.Hung;
    }
}
