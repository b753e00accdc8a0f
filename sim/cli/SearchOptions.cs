using System.CommandLine;
using System.CommandLine.Parsing;
using Vigil.Seams.Hosting;
using Vigil.Sim.Engine;
using Vigil.Sim.Strategies;
using Vigil.Sim.Sweeps;

namespace Vigil.Sim.Cli;

/// <summary>The options shared by the commands that search, with their validation.</summary>
internal static class SearchOptions
{
    /// <summary>Where to find the names of the seeded bugs. A user of the installed tool has no such folder.</summary>
    public const string SeededBugsHint = "The seeded bugs are in sim/mutants/patches of Vigil's repository.";

    public static readonly Option<int> Executions = new("--executions", "-n")
    {
        Description = "The number of executions.",
        DefaultValueFactory = static _ => 5000,
        HelpName = "count",
    };

    public static readonly Option<int?> ExecutionsOrDefault = new("--executions", "-n")
    {
        Description = "The number of executions. If neither this option nor --seconds is given, each test gets 100 to "
            + "10000 executions, or its attribute's. For Vigil's own simulation, the default is 5000, or 50 to 2000 "
            + "with --suite.",
        HelpName = "count",
    };

    public static readonly Option<int> Seconds = new("--seconds")
    {
        Description = "The time limit of each search, in seconds. With 0, only --executions or its default limits the "
            + "search.",
    };

    public static readonly Option<string> Seed = new("--seed")
    {
        Description = "The first seed, in hexadecimal or decimal, such as 0x2a or 42. With fresh, the command "
            + "chooses a random seed and prints it.",
        DefaultValueFactory = static _ => "1",
    };

    public static readonly Option<string> Mutant = new("--mutant", "--bug")
    {
        Description = $"The name of a seeded bug to enable. --bug is a synonym. {SeededBugsHint}",
        DefaultValueFactory = static _ => "",
        HelpName = "name",
    };

    public static readonly Option<int[]> Members = new("--members")
    {
        Description = "Simulate a cluster with this number of members (1 to 9), each with a disk, instead of one "
            + "in-memory server. If you give several numbers, each execution uses one of them.",
        AllowMultipleArgumentsPerToken = true,
        HelpName = "count",
    };

    /// <summary>The description of an option that takes any strategy.</summary>
    public static readonly string Strategies =
        $"The search strategy: {string.Join(", ", Enum.GetNames<Strategy>())}. The default is Random, unless "
        + "the run command has no option that selects what to simulate. Coyote's strategies are not available for a "
        + "test assembly.";

    public static readonly Option<int> Workers = new("--workers")
    {
        Description = "The number of executions or tests that run in parallel. The default is one per core. The number "
            + "does not change the result. Strategies that learn from earlier executions, such as QLearning, Mutation "
            + "and Portfolio, run one execution at a time.",
        DefaultValueFactory = static _ => Math.Min(Environment.ProcessorCount, ThreadWorkers.MaxCount),
        HelpName = "count",
    };

    /// <summary>The random seed of this process. It is printed at once, so that a stopped run has it too.</summary>
    private static readonly Lazy<ulong> FreshSeed = new(static () =>
    {
        var seed = (ulong)new OsEntropy().Next("seed", int.MaxValue);
        Console.Error.WriteLine($"The fresh seed is {Seeds.Format(seed)}.");
        return seed;
    });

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
    public static ulong? ReadSeed(ParseResult parsed) => ReadSeed(Seed, parsed.GetValue(Seed) ?? "");

    /// <summary>Parses the seed of an audit, which has 31 bits.</summary>
    public static int ParseAuditSeed(ArgumentResult result)
    {
        if (TryReadSeed(result.Tokens[0].Value, out var seed) && seed <= int.MaxValue)
        {
            return (int)seed;
        }

        result.AddError($"--seed must be a number from 0 to {int.MaxValue}, or {Seeds.Fresh}.");
        return 0;
    }

    /// <summary>Reads the number in an option; null, after an error message, when it is invalid.</summary>
    public static ulong? ReadSeed(Option option, string text)
    {
        if (TryReadSeed(text, out var seed))
        {
            return seed;
        }

        ReportError(Seeds.TryParse(QualifiedSeed.Parse(text).Number, out _)
            ? $"{option.Name}: '{text}' is the seed of a failure. Pass it to `replay --seed`, or give only a number."
            : $"{option.Name}: '{text}' is not a seed; seeds look like 0x2a or 42.");
        return null;
    }

    /// <summary>
    /// Reads the mutant's name, empty for none; null, after an error message, when there is no such mutant.
    /// </summary>
    public static string? ReadMutant(ParseResult parsed)
    {
        var name = parsed.GetValue(Mutant) ?? "";
        if (DeliberateBugs.CanSweep(name))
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

    private static bool TryReadSeed(string text, out ulong seed) =>
        Seeds.TryParse(text == Seeds.Fresh ? Seeds.Format(FreshSeed.Value) : text, out seed);
}
