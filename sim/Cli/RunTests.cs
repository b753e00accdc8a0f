using System.CommandLine;
using System.Globalization;
using Vigil.Sim.Control;
using Vigil.Sim.Framework;
using Vigil.Sim.Strategies;
using Vigil.Sim.Engine.Schedules;
using Vigil.Sim.Testing;
using Vigil.Sim.Testing.Hosting;
using Vigil.Sim.World.Failures;

namespace Vigil.Sim.Cli;

/// <summary><c>sim run MyTests.dll</c>: runs a user's unmodified tests, each under many schedules.</summary>
internal static class RunTests
{
    /// <summary>The default number of executions per test; it is low because there may be many tests.</summary>
    private const int ExecutionsDefault = 1000;

    public static readonly Argument<string?> Assembly = new("tests")
    {
        Description = "An assembly of xunit tests, such as bin/Release/net10.0/MyTests.dll.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    public static readonly Option<string> Filter = new("--filter")
    {
        Description = "Only tests whose name contains this.",
        DefaultValueFactory = static _ => "",
    };

    public static readonly Option<bool> Locks = new("--locks")
    {
        Description = "Also switch threads where one enters a free lock.",
    };

    public static readonly Option<bool> Races = new("--races")
    {
        Description = "Also switch threads where your own projects use fields, and report data races.",
    };

    public static readonly Option<string[]> RacesIn = new("--races-in")
    {
        Description = "Like --races, also in these assemblies of packages; give names without .dll.",
        DefaultValueFactory = static _ => [],
    };

    public static readonly Option<string> Faults = new("--faults")
    {
        Description = "Faults to inject into tests: pause, clock and http, separated by commas.",
        DefaultValueFactory = static _ => "",
    };

    public static readonly Option<bool> ResetStatics = new("--reset-statics")
    {
        Description = "Reset static fields for each execution, by loading the test assembly again.",
    };

    public static readonly Option<bool> Exhaust = new("--exhaust")
    {
        Description = "Run all schedules of each test, except equivalent ones, with the switches of --races; -n is the "
            + "limit.",
    };

    public static readonly Option<string> Schedule = new("--schedule")
    {
        Description = "Replay the failure in this file, and run only its test.",
        DefaultValueFactory = static _ => "",
    };

    public static readonly Option<bool> Determinism = new("--determinism")
    {
        Description = "Don't search for bugs, but run the same seeds in several processes, and show how many "
            + "executions of each test were equal.",
    };

    /// <summary>Refuses options that have no effect together.</summary>
    /// <param name="command">The command.</param>
    /// <param name="executions">The option for the number of executions.</param>
    /// <param name="seed">The option for the first seed.</param>
    /// <param name="strategy">The option for the search strategy.</param>
    public static void AddRules(Command command, Option executions, Option seed, Option strategy)
    {
        command.Excludes(
            Schedule, "has no effect with --schedule, which replays one failure.", executions, seed, strategy, Filter,
            Races, RacesIn, Locks, Faults, ResetStatics, Exhaust, Determinism);
        command.Excludes(
            Determinism, "can't be combined with --determinism.", Races, RacesIn, Faults, ResetStatics, Exhaust);
        command.Excludes(
            Exhaust, "can't be combined with --exhaust, which runs all schedules.", seed, strategy, Faults);
    }

    public static async Task<int> RunAsync(
        string assembly, ParseResult parsed, int? count, Strategy strategy, CancellationToken stop)
    {
        if (SearchOptions.ReadSeed(parsed) is not { } seed || ReadFaults(parsed) is not { } faults)
        {
            return ExitCodes.Unusable;
        }

        var executions = count ?? ExecutionsDefault;
        if (executions < 1 || !Searches.All.Contains(strategy))
        {
            return SearchOptions.ReportError(
                $"--executions must be at least 1, and --strategy one of {string.Join(", ", Searches.All)}.");
        }

        try
        {
            var tests = await ControlledTests.OpenAsync(
                assembly, static step => Console.Error.WriteLine(step + " …"), stop: stop);
            tests.RacesIn = parsed.GetValue(RacesIn) ?? [];
            if (parsed.GetValue(Schedule) is { Length: > 0 } file)
            {
                return await ReplayAsync(tests, file, stop);
            }

            var filter = parsed.GetValue(Filter) ?? "";
            var chosen = tests.Names.Where(name => name.Contains(filter, StringComparison.OrdinalIgnoreCase)).ToList();
            var (locks, races, resets) = (
                parsed.GetValue(Locks),
                parsed.GetValue(Races) || tests.RacesIn.Count > 0,
                parsed.GetValue(ResetStatics));
            return chosen.Count == 0
                ? SearchOptions.ReportError(
                    $"none of the {tests.Names.Count} tests in {assembly} has '{filter}' in its name.")
                : parsed.GetValue(Determinism)
                ? await DeterminismTable.PrintAsync(chosen, name =>
                    tests.CompareAsync(name, executions, seed, strategy, locks, stop))
                : await SearchAsync(chosen, name => parsed.GetValue(Exhaust)
                    ? tests.ExhaustAsync(name, executions, resets, stop)
                    : tests.SearchAsync(name, executions, seed, strategy, locks, races, faults, resets, stop: stop));
        }
        catch (Exception failure) when (failure is FrameworkException or ControlledTestException or IOException
            or UnauthorizedAccessException or ScheduleFormatException)
        {
            return SearchOptions.ReportError(failure.Message);
        }
        catch (OperationCanceledException)
        {
            return ExitCodes.Stopped;
        }
    }

    /// <summary>Reads the faults to inject; null, after an error message, for an unknown one.</summary>
    private static Faults? ReadFaults(ParseResult parsed)
    {
        var text = parsed.GetValue(Faults) ?? "";
        if (text.Length == 0)
        {
            return Control.Faults.None;
        }

        if (!text.Any(char.IsDigit) && Enum.TryParse(text, ignoreCase: true, out Faults faults))
        {
            return faults;
        }

        SearchOptions.ReportError(
            $"--faults: '{text}' must be a list of pause, clock and http, separated by commas.");
        return null;
    }

    private static async Task<int> SearchAsync(List<string> chosen, Func<string, Task<ControlledResult>> search)
    {
        var (broken, unusable) = (0, 0);
        foreach (var name in chosen)
        {
            var begin = TimeProvider.System.GetTimestamp();
            try
            {
                var result = await search(name);
                broken += result.Failure is not null || result.Races.Count > 0 ? 1 : 0;
                Print(result, TimeProvider.System.GetElapsedTime(begin));
                if (result.Failure is { } failure)
                {
                    Print(failure, name);
                }
            }
            catch (ControlledTestException failure)
            {
                unusable++;
                Console.WriteLine($"UNFINISHED  {name}: {failure.Message}");
            }
        }

        Console.WriteLine(broken + unusable == 0 ? $"All {chosen.Count:n0} tests passed."
            : broken > 0 ? $"{broken:n0} of {chosen.Count:n0} tests failed or have a data race."
            : $"None of {chosen.Count:n0} tests failed.");
        if (unusable > 0)
        {
            Console.WriteLine($"{unusable:n0} could not be run to the end, so their result is unknown.");
        }

        return broken > 0 ? ExitCodes.Broken
            : unusable > 0 ? ExitCodes.Unusable
            : ExitCodes.Held;
    }

    private static void Print(ControlledResult result, TimeSpan took)
    {
        var end = result.Failure is not null ? "BROKEN" : result.Races.Count > 0 ? "RACE  " : "passed";
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{end}  {result.Test}: {result.Executions:n0} executions, {result.Steps:n0} steps, "
            + $"{took.TotalSeconds:0.0} s"));
        if (result is { All: { } all, Failure: null })
        {
            Console.WriteLine(all.IsComplete
                ? "        all schedules were run, except equivalent ones"
                : "        not all schedules were run: increase -n");
        }

        foreach (var race in result.Races)
        {
            Console.WriteLine($"        data race: {race}");
        }

        foreach (var what in result.Uncontrolled)
        {
            Console.WriteLine($"        not controlled by the search: {what}");
        }
    }

    private static void Print(ControlledFailure failure, string name)
    {
        Directory.CreateDirectory("failures");
        var both = Path.Combine("failures", TestSettings.FileNameOf(name));
        var (file, page) = ($"{both}.schedule.json", $"{both}.html");
        File.WriteAllText(file, failure.Schedule);
        File.WriteAllText(page, failure.Page);
        Console.WriteLine();
        Console.WriteLine(failure.Tell(page, FailureText.CommandFor(file, ThisProgram.Name)));
        Console.WriteLine();
    }

    private static async Task<int> ReplayAsync(ControlledTests tests, string file, CancellationToken stop)
    {
        var schedule = SimulationSchedule.Read(await File.ReadAllTextAsync(file, stop));
        return schedule.Place is { } place && tests.Names.Contains(place.Name)
            ? await RecordedTest.RunAsync(tests, place, schedule, ranksCauses: false, RecordedTest.Print, stop)
            : SearchOptions.ReportError($"{file} is of the test '{schedule.Test}', which is not in that assembly.");
    }
}
