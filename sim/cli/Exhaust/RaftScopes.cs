using System.Globalization;
using Vigil.Sim.Harness.Instrumentation;
using Vigil.Sim.Harness.Mutation;
using Vigil.Sim.Harness.Suites;
using Vigil.Sim.Harness.Suites.Raft.Exhaust;

namespace Vigil.Sim.Cli.Exhaust;

/// <summary>
/// The Raft part of <c>sim exhaust</c>: explores a scope with three kinds of search, whose results must agree.
/// </summary>
/// <param name="scope">The scope.</param>
/// <param name="maxExecutions">
/// The maximum number of executions. The search by executions is skipped for scopes with more classes.
/// </param>
/// <param name="maxStates">The maximum number of states for the search by states.</param>
internal sealed class RaftScopes(SmallScope scope, int maxExecutions, int maxStates)
{
    /// <summary>The names of the mutants of a node, on one line.</summary>
    public static string MutantNames => string.Join(", ", Mutants);

    /// <summary>The names of the mutants that are patches of a node.</summary>
    public static IEnumerable<string> Mutants => DeliberateBugs.In(SuiteCatalog.Raft)
        .Where(static mutant => mutant.Option == BugOption.None).Select(static mutant => mutant.Name);

    /// <summary>Finds a mutant of a node by name; null when there is none.</summary>
    public static string? FindMutant(string name) =>
        Mutants.FirstOrDefault(mutant => mutant.Equals(name, StringComparison.OrdinalIgnoreCase));

    /// <summary>Explores the scope and prints the results.</summary>
    /// <param name="mutant">The mutant to activate; null for none.</param>
    /// <returns>The exit code.</returns>
    public int Run(string? mutant)
    {
        var (plain, plainSeconds) = Timed(
            () => SmallSearch.States(scope, mutant, maxStates, Shows("states"), reduces: false));
        Print("states", plain, string.Create(
            CultureInfo.InvariantCulture,
            $"{plain.Visits:n0} states, {plain.Others:n0} of single nodes, {plainSeconds:n1} s; "
            + $"{(double)plain.Interleavings:0.0e0} interleavings"));
        if (!plain.IsComplete)
        {
            return plain.Violation is null ? ExitCodes.Held : ExitCodes.Broken;
        }

        var (reduced, seconds) = Timed(() => SmallSearch.States(scope, mutant, onState: Shows("states")));
        Print("classes", reduced, string.Create(
            CultureInfo.InvariantCulture,
            $"{reduced.Classes:n0} classes over {reduced.Visits:n0} states, {seconds:n1} s"));
        if (reduced.Classes > (UInt128)maxExecutions)
        {
            Print("executions", $"not run: more than {maxExecutions:n0} classes; increase -n");
            return Compare(plain, reduced, null);
        }

        var (run, runSeconds) = Timed(
            () => SmallSearch.Executions(scope, mutant, maxExecutions, Shows("executions")));
        Print("executions", run, string.Create(
            CultureInfo.InvariantCulture,
            $"{run.Classes:n0} classes in {run.Visits:n0} executions, {run.Others:n0} pruned, {runSeconds:n1} s"));
        return run.Violation is null ? Compare(plain, reduced, run) : ExitCodes.Broken;
    }

    /// <summary>
    /// Prints which mutants are detected in the scope, with the broken law and the number of states explored.
    /// </summary>
    /// <returns>The exit code.</returns>
    public int ShowMutants()
    {
        foreach (var mutant in Mutants)
        {
            var (states, seconds) = Timed(
                () => SmallSearch.States(scope, mutant, maxStates, Shows("states"), reduces: false));
            if (states.Violation is { } violation)
            {
                Print(mutant, string.Create(
                    CultureInfo.InvariantCulture, $"{violation.Law} in state {states.Visits:n0}, {seconds:n1} s"));
            }
            else if (!states.IsComplete)
            {
                Print(mutant, string.Create(
                    CultureInfo.InvariantCulture, $"stopped after {states.Visits:n0} states, {seconds:n1} s"));
            }
        }

        return ExitCodes.Held;
    }

    private int Compare(SmallResult plain, SmallResult reduced, SmallResult? run)
    {
        if (plain.Visits == reduced.Visits && plain.HasEndsOf(reduced)
            && (run is null || (run.Classes == reduced.Classes && run.HasEndsOf(plain))))
        {
            return ExitCodes.Held;
        }

        Console.Error.WriteLine(
            $"{scope.Name}: the searches disagree. One search is wrong, or steps considered independent are not.");
        return ExitCodes.Diverged;
    }

    private void Print(string what, SmallResult result, string numbers)
    {
        var verdict = result.Violation is { } broken ? $"BROKEN {broken.Law}: {broken.Message}"
            : result.IsComplete ? "all properties passed" : "given up";
        Print(what, string.Create(
            CultureInfo.InvariantCulture, $"{numbers}; {result.Ends:n0} ends ({result.EndsHash:x16}); {verdict}"));
        foreach (var line in result.Trace)
        {
            Console.WriteLine($"    {line}");
        }
    }

    private void Print(string what, string line) => Console.WriteLine($"{scope.Name,-24} {what,-12} {line}");

    private Action<long> Shows(string things)
    {
        var last = TimeProvider.System.GetTimestamp();
        return done =>
        {
            if (TimeProvider.System.GetElapsedTime(last).TotalSeconds >= 5)
            {
                last = TimeProvider.System.GetTimestamp();
                Console.Error.WriteLine(string.Create(
                    CultureInfo.InvariantCulture, $"{scope.Name}: {done:n0} {things} …"));
            }
        };
    }

    private static (T Result, double Seconds) Timed<T>(Func<T> run)
    {
        var started = TimeProvider.System.GetTimestamp();
        var result = run();
        return (result, TimeProvider.System.GetElapsedTime(started).TotalSeconds);
    }
}
