using System.Globalization;
using Vigil.Seams.Hosting;
using Vigil.Sim.Engine;
using Vigil.Sim.FsCheck;
using Vigil.Sim.Harness;
using Vigil.Sim.Strategies;
using Vigil.Sim.Sweeps;
using Vigil.Sim.Testing;
using Vigil.Tests.Summary;

namespace Vigil.Tests.Support;

/// <summary>The size of sweeps and property tests, as set by the <see cref="TestVariables"/>.</summary>
internal static class Budget
{
    /// <summary>The seed that VIGIL_SIM_SEED selects; null if the variable is not set.</summary>
    public static ulong? MovedSeed { get; } = Environment.GetEnvironmentVariable(TestVariables.Seed) == Seeds.Fresh
        ? ChooseFreshSeed()
        : ReadNumber(TestVariables.Seed);

    /// <summary>The deliberate bug that properties run with; empty for none.</summary>
    public static string Mutant { get; } = Environment.GetEnvironmentVariable(TestVariables.Mutant) ?? "";

    /// <summary>The strategy that replaces the usual ones; null if the variable is not set.</summary>
    public static Strategy? ChosenStrategy =>
        Environment.GetEnvironmentVariable(TestVariables.Strategy) is not [_, ..] name ? null
        : Enum.GetNames<Strategy>().Contains(name, StringComparer.OrdinalIgnoreCase)
            ? Enum.Parse<Strategy>(name, ignoreCase: true)
        : throw new InvalidOperationException(
            $"{TestVariables.Strategy} must be one of {string.Join(", ", Enum.GetNames<Strategy>())}, "
            + $"but is '{name}'.");

    /// <summary>The time limit of each sweep and property test; null for none.</summary>
    public static TimeSpan? Time =>
        ReadCount(TestVariables.Seconds, max: 10_000_000) is { } seconds ? TimeSpan.FromSeconds(seconds) : null;

    /// <summary>Whether the variables can leave a sweep with fewer than its usual executions.</summary>
    public static bool IsReduced => Time is not null || ForProperty().Rounds < 1;

    private static int Multiplier => ReadCount(TestVariables.Scale, max: 10_000) ?? 1;

    private static int? FixedExecutions => ReadCount(TestVariables.Executions, int.MaxValue);

    /// <summary>The loop of a search with its usual number of executions and its usual strategy.</summary>
    public static SearchLoop Scale(int executions, Strategy strategy = Strategy.Random)
    {
        var (shard, shards) = ReadShard();
        var each = Math.Max(1, (FixedExecutions ?? (executions * Multiplier)) / shards);
        var seed = unchecked((MovedSeed ?? 1) + ((ulong)(shard - 1) * (ulong)each));
        return new SearchLoop(ChosenStrategy ?? strategy, seed, each, TimeProvider.System) { Time = Time };
    }

    /// <summary>The options for a test in the simulated world, with its usual number of executions.</summary>
    /// <remarks>Coyote can't schedule every such test, so its strategies don't apply.</remarks>
    public static SimulationOptions For(int executions)
    {
        var usual = VigilCluster.Options;
        var sweep = Scale(executions, usual.Strategy);
        var strategy = Searches.OfCoyote.Contains(sweep.Strategy) ? usual.Strategy : sweep.Strategy;
        return usual with { Executions = sweep.Executions, Seed = sweep.Seed, Time = sweep.Time, Strategy = strategy };
    }

    /// <summary>The cases of an FsCheck property, without the time limit.</summary>
    public static InputPlan ForProperty()
    {
        var (shard, shards) = ReadShard();
        var rounds = (FixedExecutions / 10_000.0) ?? Multiplier;
        return new InputPlan { Rounds = rounds / shards, Shard = shard - 1, RequiresShares = ChosenStrategy is null };
    }

    /// <summary>The variables besides the seed that repeat a run of a test, each as NAME=value.</summary>
    /// <param name="mutant">The deliberate bug that is switched on; empty for none.</param>
    public static string[] VariablesFor(string mutant)
    {
        string[] names = [TestVariables.Executions, TestVariables.Scale, TestVariables.Strategy, TestVariables.Shard];
        var variables = names.Select(static name => $"{name}={Environment.GetEnvironmentVariable(name)}");
        return [.. variables.Append($"{TestVariables.Mutant}={mutant}").Where(static one => !one.EndsWith('='))];
    }

    /// <summary>Returns the seed with which <c>replay</c> repeats a run of a test.</summary>
    public static QualifiedSeed SeedOf(string test, ulong seed, string mutant) =>
        QualifiedSeed.OfTest(test, seed, mutant, VariablesFor(mutant: ""));

    private static ulong ChooseFreshSeed()
    {
        var seed = (ulong)new OsEntropy().Next("seed", int.MaxValue);
        var project = new DirectoryInfo(AppContext.BaseDirectory).Parent?.Name;
        Console.WriteLine($"{RunSummary.FreshSeed} of {project}: {TestVariables.Seed}={Seeds.Format(seed)}");

        // Load contexts and child processes have their own copy of this class.
        Environment.SetEnvironmentVariable(TestVariables.Seed, Seeds.Format(seed));
        return seed;
    }

    private static ulong? ReadNumber(string name)
    {
        var text = Environment.GetEnvironmentVariable(name);
        if (string.IsNullOrEmpty(text))
        {
            return null;
        }

        var isHexadecimal = text.StartsWith("0x", StringComparison.OrdinalIgnoreCase);
        var (digits, style) = isHexadecimal ? (text[2..], NumberStyles.HexNumber) : (text, NumberStyles.None);
        return ulong.TryParse(digits, style, CultureInfo.InvariantCulture, out var number)
            ? number
            : throw new InvalidOperationException($"{name} must be a whole number, but is '{text}'.");
    }

    private static int? ReadCount(string name, int max) => ReadNumber(name) switch
    {
        null => null,
        { } count when count >= 1 && count <= (ulong)max => (int)count,
        var other => throw new InvalidOperationException(
            $"{name} must be a whole number from 1 to {max}, but is {other}."),
    };

    private static (int Shard, int Shards) ReadShard()
    {
        var text = Environment.GetEnvironmentVariable(TestVariables.Shard);
        return string.IsNullOrEmpty(text) ? (1, 1)
            : text.Split('/') is [var part, var parts]
                && int.TryParse(part, CultureInfo.InvariantCulture, out var shard)
                && int.TryParse(parts, CultureInfo.InvariantCulture, out var shards)
                && shard >= 1 && shard <= shards ? (shard, shards)
            : throw new InvalidOperationException(
                $"{TestVariables.Shard} must be a part and a number of parts, such as 2/4, but is '{text}'.");
    }
}
