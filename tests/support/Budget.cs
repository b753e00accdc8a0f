using System.Globalization;
using Vigil.Seams.Hosting;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Strategies;
using Vigil.Sim.Sweeps;
using Vigil.Sim.Testing;
using Vigil.Tests.Summary;

namespace Vigil.Tests.Support;

/// <summary>The size of sweeps, as set by the <see cref="TestVariables"/>.</summary>
internal static class Budget
{
    /// <summary>The seed that VIGIL_SIM_SEED selects; null if the variable is not set.</summary>
    public static ulong? MovedSeed { get; } = Environment.GetEnvironmentVariable(TestVariables.Seed) == Seeds.Fresh
        ? ChooseFreshSeed()
        : ReadNumber(TestVariables.Seed);

    /// <summary>The deliberate bug that properties run with; empty for none.</summary>
    public static string Mutant { get; } = Environment.GetEnvironmentVariable(TestVariables.Mutant) ?? "";

    private static ulong Multiplier => ReadNumber(TestVariables.Scale) switch
    {
        null => 1,
        { } factor and >= 1 and <= 10_000 => factor,
        _ => throw new InvalidOperationException($"{TestVariables.Scale} must be a whole number from 1 to 10000."),
    };

    /// <summary>The loop of a search with its usual number of executions and its usual strategy.</summary>
    public static SearchLoop Scale(int executions, Strategy strategy = Strategy.Random)
    {
        var (shard, shards) = ReadShard();
        var each = Math.Max(1, (ReadNumber(TestVariables.Executions) ?? ((ulong)executions * Multiplier)) / shards);
        var name = Environment.GetEnvironmentVariable(TestVariables.Strategy);
        return new SearchLoop(
            string.IsNullOrEmpty(name) ? strategy : Enum.Parse<Strategy>(name, ignoreCase: true),
            unchecked((MovedSeed ?? 1) + ((shard - 1) * each)),
            (int)each,
            TimeProvider.System)
        {
            Time = ReadNumber(TestVariables.Seconds) is { } seconds ? TimeSpan.FromSeconds(seconds) : null,
        };
    }

    /// <summary>The options for a test in the simulated world, with its usual number of executions.</summary>
    public static SimulationOptions For(int executions)
    {
        var sweep = Scale(executions);
        return VigilCluster.Options with { Executions = sweep.Executions, Seed = sweep.Seed, Time = sweep.Time };
    }

    /// <summary>The number of schedules for each generated workload.</summary>
    public static int SchedulesFor(int usual) =>
        ReadNumber(TestVariables.Executions) is { } executions
            ? (int)Math.Clamp((double)usual * executions / 10_000, 1, 1_000_000)
            : usual * (int)Multiplier;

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

    private static (ulong Shard, ulong Shards) ReadShard()
    {
        var parts = (Environment.GetEnvironmentVariable(TestVariables.Shard) ?? "").Split('/');
        return parts.Length == 2
            && ulong.TryParse(parts[0], CultureInfo.InvariantCulture, out var shard)
            && ulong.TryParse(parts[1], CultureInfo.InvariantCulture, out var shards)
            && shard >= 1 && shard <= shards
                ? (shard, shards)
                : (1, 1);
    }
}
