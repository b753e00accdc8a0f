using System.CommandLine;
using Vigil.Cli;
using Vigil.Sim.Engine;
using Vigil.Sim.Strategies;
using Vigil.Sim.Suites;
using Vigil.Sim.Sweeps;

namespace Vigil.Sim.Cli;

/// <summary>The options of <c>run</c> and <c>replay --seed</c> that select what is simulated.</summary>
internal static class SetupOptions
{
    public static readonly Option<string> Suite = new("--suite")
    {
        HelpName = "name",
        Description = $"The suite to search: {string.Join(", ", SuiteCatalog.Names)}.",
    };

    public static readonly Option<string> Scope = new("--scope")
    {
        HelpName = "name",
        Description = "A variant of the suite's input generator, such as Reconnects for the suite Server, or Mutex for "
            + "the suite Recipes.",
    };

    public static readonly Option<bool> Slowly = new("--slowly")
    {
        Description = "With --members: simulate long periods. A Raft tick takes 1 second, clients wait up to a minute "
            + "after each operation, and faults occur at similar intervals.",
    };

    /// <summary>All options.</summary>
    public static Option[] All => [Suite, Scope, SearchOptions.Members, Slowly, SearchOptions.Mutant];

    /// <summary>Reads the options; null, after an error message, if an option is invalid.</summary>
    public static Setup? Read(ParseResult parsed, Strategy strategy)
    {
        if (ReadMutant(parsed) is not { } mutant || SearchOptions.ReadMembers(parsed) is not { } members)
        {
            return null;
        }

        var suiteName = parsed.GetValue(Suite);
        var suite = suiteName is null ? null : SuiteCatalog.Find(suiteName);
        if (suiteName is not null && suite is null)
        {
            SearchOptions.ReportError(DescribeUnknown(Suite, suiteName, SuiteCatalog.Names));
            return null;
        }

        var setup = DeliberateBugs.SetupFor(mutant, members, suite) with { IsSlow = parsed.GetValue(Slowly) };
        if (parsed.GetValue(Scope) is { Length: > 0 } scope)
        {
            var known = setup.Suite.Scopes.Intersect([scope], StringComparer.OrdinalIgnoreCase);
            setup = setup with { Scope = known.FirstOrDefault(scope) };
        }

        if (FindError(setup, strategy) is { } error)
        {
            SearchOptions.ReportError(error);
            return null;
        }

        return setup;
    }

    /// <summary>Reads the name of any seeded bug; null, after an error message, if it can't be switched on.</summary>
    public static string? ReadMutant(ParseResult parsed)
    {
        var name = parsed.GetValue(SearchOptions.Mutant) ?? "";
        if (FindMutantError(name) is not { } error)
        {
            return name;
        }

        SearchOptions.ReportError($"--mutant: {error}");
        return null;
    }

    /// <summary>Explains why a seeded bug can't be switched on; null if it can, or if the name is empty.</summary>
    public static string? FindMutantError(string name)
    {
        if (!DeliberateBugs.Exists(name))
        {
            var suggestion = Spelling.Suggestion(name, DeliberateBugs.All.Select(static bug => bug.Name));
            return $"there is no '{name}'{suggestion}. {SearchOptions.SeededBugsHint}";
        }

        try
        {
            DeliberateBugs.Activate(name, SuiteCatalog.Server).SwitchOn()?.Dispose();
            return null;
        }
        catch (InvalidOperationException stale)
        {
            return stale.Message;
        }
    }

    /// <summary>Explains why a setup can't be searched with a strategy; null if it can.</summary>
    public static string? FindError(Setup setup, Strategy strategy)
    {
        var suite = setup.Suite;
        if (setup.Scope.Length > 0 && !suite.Scopes.Contains(setup.Scope))
        {
            return suite.Scopes.Count == 0
                ? $"--scope: the suite {suite} has no scopes."
                : DescribeUnknown(Scope, setup.Scope, suite.Scopes);
        }

        if (suite.RejectMembers(setup.Members) is { } reason)
        {
            return $"--members: {reason}";
        }

        if (setup.IsSlow && (setup.Members.Count == 0 || suite != SuiteCatalog.Clusters))
        {
            return "--slowly applies only to clusters. Specify --members, and do not select another suite.";
        }

        return suite.SupportsCoyote || Searches.All.Contains(strategy)
            ? null
            : $"--strategy: the suite {suite} does not support Coyote's strategies. Choose one of: "
                + $"{string.Join(", ", Searches.All)}.";
    }

    private static string DescribeUnknown(Option option, string value, IEnumerable<string> known) =>
        $"{option.Name}: there is no '{value}'. Choose one of: {string.Join(", ", known)}.";
}
