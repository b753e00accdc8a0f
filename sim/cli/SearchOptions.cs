using System.CommandLine;
using Vigil.Sim.Engine.Choices;
using Vigil.Sim.Harness.Mutation;
using Vigil.Sim.Strategies;
using Vigil.Sim.Testing.Hosting;

namespace Vigil.Sim.Cli;

/// <summary>The options shared by the commands that search, with their validation.</summary>
internal static class SearchOptions
{
    public static readonly Option<int> Executions = new("--executions", "-n")
    {
        Description = "The number of executions.",
        DefaultValueFactory = static _ => 5000,
    };

    public static readonly Option<int?> ExecutionsOrDefault = new("--executions", "-n")
    {
        Description = "The number of executions. By default, 1000 to 10000 for each test within 20 seconds, unless "
            + "--seconds is given; 5000 for Vigil's own store, and 50 to 2000 with --suite.",
    };

    public static readonly Option<int> Seconds = new("--seconds")
    {
        Description = "The maximum time of a search, in seconds; 0 for no limit.",
    };

    public static readonly Option<string> Seed = new("--seed")
    {
        Description = "The first seed, such as 0x2a or 42.",
        DefaultValueFactory = static _ => "1",
    };

    public static readonly Option<string> Mutant = new("--mutant")
    {
        Description = "The deliberate bug to switch on; `mutants` lists them.",
        DefaultValueFactory = static _ => "",
    };

    public static readonly Option<int[]> Members = new("--members")
    {
        Description = "Simulate clusters with this many members and disks; with several numbers, one per execution. By "
            + "default, one server in memory.",
        AllowMultipleArgumentsPerToken = true,
    };

    /// <summary>The description of an option that takes any strategy.</summary>
    public static readonly string Strategies =
        $"The search strategy: {string.Join(", ", Enum.GetNames<Strategy>())}.";

    public static readonly Option<int> Workers = new("--workers")
    {
        Description = "The number of threads, or of tests at once, which does not change the result; one per core by "
            + "default. Strategies that learn (such as QLearning, Mutation and Portfolio) use one.",
        DefaultValueFactory = static _ => Math.Min(Environment.ProcessorCount, ThreadWorkers.MaxCount),
    };

    /// <summary>
    /// Creates the workers that run the executions; null, after an error message, for an invalid number.
    /// </summary>
    public static IWorkers? ReadWorkers(ParseResult parsed)
    {
        var count = parsed.GetValue(Workers);
        if (count is >= 1 and <= ThreadWorkers.MaxCount)
        {
            return ThreadWorkers.Of(count);
        }

        ReportError($"--workers must be from 1 to {ThreadWorkers.MaxCount}.");
        return null;
    }

    /// <summary>Reads the first seed; null, after an error message, when it is invalid.</summary>
    public static ulong? ReadSeed(ParseResult parsed) => ReadSeed(parsed, Seed);

    /// <summary>Reads the seed of an option; null, after an error message, when it is invalid.</summary>
    public static ulong? ReadSeed(ParseResult parsed, Option<string> option)
    {
        if (Seeds.TryParse(parsed.GetValue(option) ?? "", out var seed))
        {
            return seed;
        }

        ReportError($"{option.Name}: '{parsed.GetValue(option)}' is not a seed; seeds look like 0x2a or 42.");
        return null;
    }

    /// <summary>
    /// Reads the mutant's name, empty for none; null, after an error message, when there is no such mutant.
    /// </summary>
    public static string? ReadMutant(ParseResult parsed)
    {
        var name = parsed.GetValue(Mutant) ?? "";
        if (name.Length == 0 || DeliberateBugs.OfSweep(name) is not null)
        {
            return name;
        }

        ReportError($"--mutant: there is no '{name}'. Choose one of: {string.Join(", ", DeliberateBugs.SweepNames)}.");
        return null;
    }

    /// <summary>
    /// Reads the cluster sizes, empty for a single server; null, after an error message, when one is invalid.
    /// </summary>
    public static int[]? ReadMembers(ParseResult parsed)
    {
        var members = parsed.GetValue(Members) ?? [];
        if (!Array.Exists(members, count => count is < 1 or > 9))
        {
            return members;
        }

        ReportError("--members must be from 1 to 9.");
        return null;
    }

    /// <summary>Prints an error message and returns the exit code for it.</summary>
    public static int ReportError(string what)
    {
        Console.Error.WriteLine(what);
        return ExitCodes.Unusable;
    }
}
