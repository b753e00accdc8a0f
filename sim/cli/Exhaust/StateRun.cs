using System.Globalization;
using Vigil.Sim.Harness;
using Vigil.Sim.ModelChecker;
using Vigil.Sim.Suites;
using Vigil.Sim.Sweeps;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Cli;

/// <summary>The part of <c>exhaust</c> that searches the states of a scope, and prints the result.</summary>
/// <param name="scope">The scope.</param>
/// <param name="maxStates">The value of <c>--states</c>; null if the option is not given.</param>
/// <param name="time">The value of <c>--seconds</c>; null if the option is not given.</param>
/// <param name="workers">The value of <c>--workers</c>.</param>
internal sealed class StateRun(IStateScope scope, int? maxStates, TimeSpan? time, int workers)
{
    /// <summary>Some Raft scopes don't fit into memory.</summary>
    private const int DefaultStatesPerRaftScript = 3_000_000;

    private static readonly TimeSpan ProgressInterval = TimeSpan.FromSeconds(5);

    /// <summary>The time that a stopped search has to look for cycles and to audit its hash.</summary>
    private static readonly TimeSpan StopTime = TimeSpan.FromSeconds(30);

    private int MaxStates => scope is SmallScope raft
        ? int.CreateSaturating((long)raft.Scripts.Count * (maxStates ?? DefaultStatesPerRaftScript))
        : maxStates ?? int.MaxValue;

    /// <summary>Searches the scope, and returns the exit code.</summary>
    public int Run(ActiveMutant mutant)
    {
        Console.WriteLine($"{scope.Name}: {scope.Bounds}");
        var (result, elapsed) = Search(mutant);
        if (result.Counterexample is { } found)
        {
            var saved = FailureFiles.OfSuites.Report(scope, found, mutant);
            Console.WriteLine($"  a property was violated after {result}, {elapsed}\n\n{saved.Report}");
            return ExitCodes.Broken;
        }

        if (result.Flaw is { } flaw)
        {
            Console.Error.WriteLine(flaw);
            return ExitCodes.Diverged;
        }

        Console.WriteLine(result.IsComplete
            ? $"  exhaustive: {result}, {elapsed}; all properties passed"
            : $"  partial: {result}, {elapsed}. {result.DescribeLimit()}{Advise(result.Limit)}");
        foreach (var what in result.LeftOut)
        {
            Console.WriteLine($"  left out: {what}");
        }

        // A partial search passes only at a limit that the command line or the scope has set.
        return result.Limit switch
        {
            StateSearchLimit.Stop => ExitCodes.Stopped,
            StateSearchLimit.Memory => ExitCodes.Diverged,
            StateSearchLimit.States when maxStates is null && scope is not SmallScope { IsTooLarge: true } =>
                ExitCodes.Diverged,
            _ => ExitCodes.Held,
        };
    }

    /// <summary>Prints the seeded bugs that the scope finds, and returns the exit code.</summary>
    public int ShowMutants()
    {
        foreach (var bug in ScopeBugs.Of(scope))
        {
            var (result, elapsed) = Search(new ActiveMutant(bug));
            if (result.Limit == StateSearchLimit.Stop)
            {
                return ExitCodes.Stopped;
            }

            if (!result.IsComplete)
            {
                var verdict = result.Counterexample is { } found
                    ? $"{found.Violation.Property} in {found.Steps} steps,"
                    : "stopped";
                Console.WriteLine(string.Create(
                    CultureInfo.InvariantCulture,
                    $"{scope.Name,-24} {bug,-26} {verdict} after {result.States:n0} states, {elapsed}"));
            }
        }

        return ExitCodes.Held;
    }

    private static string Advise(StateSearchLimit limit) => limit switch
    {
        StateSearchLimit.States => " To search further, increase --states.",
        StateSearchLimit.Time => " To search further, increase --seconds.",
        StateSearchLimit.Memory => " To complete the search, lower a bound or provide more memory.",
        _ => "",
    };

    private (StateSearchResult Result, string Elapsed) Search(ActiveMutant mutant)
    {
        Termination.Defer(StopTime);
        using var bug = mutant.SwitchOn();
        var clock = TimeProvider.System;
        var started = clock.GetTimestamp();
        var lastProgress = started;
        var result = scope.CreateSpace().Search(new()
        {
            MaxStates = MaxStates,
            Time = time,
            Workers = workers,
            Stop = Termination.Stop,
            OnProgress = ShowProgress,
        });
        var seconds = clock.GetElapsedTime(started).TotalSeconds;
        return (result, string.Create(CultureInfo.InvariantCulture, $"{seconds:n1} s"));

        void ShowProgress(long states)
        {
            if (clock.GetElapsedTime(lastProgress) >= ProgressInterval)
            {
                lastProgress = clock.GetTimestamp();
                Console.Error.WriteLine(string.Create(CultureInfo.InvariantCulture, $"  {states:n0} states …"));
            }
        }
    }
}
