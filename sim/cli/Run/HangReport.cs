using System.CommandLine;
using Vigil.Sim.Engine;
using Vigil.Sim.Sweeps;

namespace Vigil.Sim.Cli;

/// <summary>Applies <c>--step-seconds</c> to the executions of a command.</summary>
internal static class HangReport
{
    public static readonly Option<int> StepSeconds = new("--step-seconds")
    {
        Description = "The real-time limit for one step of Vigil's own simulation, in seconds. If a step exceeds it, "
            + "the command reports the step and exits with code 5. 0 turns off the limits of time and memory.",
        DefaultValueFactory = static _ => 60,
    };

    /// <summary>Runs executions of any suite.</summary>
    /// <param name="parsed">The command line, which has <see cref="StepSeconds"/>.</param>
    /// <param name="run">Runs the executions, and returns the exit code.</param>
    /// <param name="search">The search that is run; null for a replay or a coverage-guided search.</param>
    /// <returns>The exit code.</returns>
    public static int Watch(ParseResult parsed, Func<int> run, SuiteSearch? search = null)
    {
        var seconds = parsed.GetValue(StepSeconds);
        if (seconds < 0)
        {
            return SearchOptions.ReportError("--step-seconds must be at least 0.");
        }

        var exitCode = ExitCodes.Held;
        Watchdog.ReproduceWith(seed =>
            seed is { } known && search is not null ? search.SeedFor(ThisProgram.Anywhere, known) : FailureSeed.None);
        Watchdog.Within(new(TimeSpan.FromSeconds(seconds)), () => exitCode = run());
        return exitCode;
    }
}
