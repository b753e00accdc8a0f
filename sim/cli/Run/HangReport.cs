using System.CommandLine;
using System.Globalization;
using Vigil.Sim.Harness.Reports;
using Vigil.Sim.Harness.Search;
using Vigil.Sim.Harness.Search.Guided;
using Vigil.Sim.Harness.Suites;
using Vigil.Sim.Testing;
using Vigil.Sim.Testing.Hosting;
using static Vigil.Sim.Testing.FailureSections;

namespace Vigil.Sim.Cli.Run;

/// <summary>Runs executions under the watchdog, and reports a step that does not end.</summary>
internal static class HangReport
{
    public static readonly Option<int> StepSeconds = new("--step-seconds")
    {
        Description = "The real-time limit for one step of Vigil's own simulation, in seconds. If a step exceeds it, "
            + "the command reports the step and exits with code 5. 0 means no limit.",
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
        if (Watchdog.Run(TimeSpan.FromSeconds(seconds), () => exitCode = run()) is not { } hung)
        {
            return exitCode;
        }

        Console.Error.Write(Describe(hung, search, FailureFiles.Save));
        return ExitCodes.Hung;
    }

    /// <summary>Saves the choices up to the step, and names the step, its suite and its input.</summary>
    public static string Describe(HungStep hung, SuiteSearch? search, Func<string, string, string?> save)
    {
        var scheduler = hung.Scheduler;
        var step = scheduler.Current is null ? "" : $": step {scheduler.Steps}, {scheduler.DescribeStep()}";
        var text = string.Create(
            CultureInfo.InvariantCulture,
            $"A step did not end in {hung.Limit.TotalSeconds} s of real time{step}. Look for a call that blocks, and "
            + $"for a loop that awaits nothing. With --step-seconds 0, the process stays alive for a debugger.\n");
        if (hung.Subject is not RunningSetup(var setup, var chooser, var workloadChoices))
        {
            return text;
        }

        var input = (chooser as InputChooser)?.Input;
        var choices = hung.ChoicesSoFar().Skip(workloadChoices).ToList();
        var schedule = Schedule.Of(setup, choices, input?.Seed ?? hung.Seed ?? 0, $"{search?.Loop.Strategy}");
        var name = $"Hang-{setup.Suite}-{scheduler.Choices.Hash:x16}.schedule.json";
        var path = save(name, schedule.Write());
        return text
            + Section("suite", $"{setup.Suite} {setup.Scope}")
            + Section("seed", hung.Seed is null ? "" : $"0x{hung.Seed:x}")
            + Section("input", $"{input}")
            + Section("replay", path is null ? "" : FailureText.CommandFor(path, ThisProgram.Anywhere))
            + BySeed(hung.Seed is { } seed ? search?.CommandFor(ThisProgram.Anywhere, seed) : null);
    }
}
