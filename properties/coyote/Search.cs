using FsCheck;
using FsCheck.Fluent;
using Microsoft.Coyote;
using Microsoft.Coyote.Runtime;
using Microsoft.Coyote.SystematicTesting;
using Vigil.Seams;
using Vigil.Tests.Support;
using Xunit;
using Xunit.Abstractions;

namespace Vigil.Properties.Coyote;

/// <summary>Runs a small concurrent program under Coyote until it fails or the budget is spent.</summary>
internal static class Search
{
    /// <summary>The number of searches for each program. Each search has its own seed.</summary>
    public const int Searches = 10;

    /// <summary>The iterations of each strategy in one search.</summary>
    private const int Iterations = 50;

    /// <summary>The seed of a test that is not a property.</summary>
    public static uint Seed { get; } = unchecked((uint)(Budget.MovedSeed ?? 1));

    /// <summary>Holds if neither random scheduling nor PCT finds an interleaving that breaks the program.</summary>
    public static Property Holds(Func<ICoyoteRuntime, Task> program) =>
        Prop.ForAll(Gen.Choose(0, int.MaxValue - 1).ToArbitrary(), seed =>
        {
            var failure = FindFailure(program, (uint)seed, isPct: false)
                ?? FindFailure(program, (uint)seed, isPct: true);
            return (failure is null).Label(failure ?? "");
        });

    /// <summary>
    /// Fails unless an interleaving breaks the program as expected; reports the number of iterations that it took.
    /// </summary>
    public static void Finds(
        string mutant, string expected, Func<ICoyoteRuntime, Task> program, ITestOutputHelper output)
    {
        var found = 0;
        using var engine = TestingEngine.Create(Configure(1000, Seed, isPct: false), program);
        engine.RegisterEndIterationCallBack(iteration => found = (int)iteration + 1);
        With(mutant, engine.Run);
        Assert.True(engine.TestReport.NumOfFoundBugs > 0, $"{mutant} was not found from seed {Seed}.");
        var why = engine.TestReport.BugReports.First();
        Assert.Contains(expected, why, StringComparison.OrdinalIgnoreCase);
        output.WriteLine($"{mutant}: found after {found} iterations: {why}");
    }

    /// <summary>Runs code with a deliberate bug switched on.</summary>
    public static void With(string mutant, Action run)
    {
        MutantSwitch.Active = 1 + Array.IndexOf(MutantSwitch.Names, mutant);
        Assert.True(MutantSwitch.Active > 0, $"sim/mutants/patches/{mutant}.patch is missing or stale.");
        try
        {
            run();
        }
        finally
        {
            MutantSwitch.Active = 0;
        }
    }

    /// <summary>Coyote's settings, with which a task or a lock that it does not control is an error.</summary>
    /// <remarks>PCT gets an additional first iteration, which changes no priority and measures the length.</remarks>
    public static Configuration Configure(uint iterations, uint seed, bool isPct)
    {
        var configuration = Configuration.Create()
            .WithTestingIterations(isPct ? iterations + 1 : iterations)
            .WithRandomGeneratorSeed(seed)
            .WithPartiallyControlledConcurrencyAllowed(false)
            .WithTelemetryEnabled(false);
        return isPct ? configuration.WithPrioritizationStrategy(false, 3) : configuration.WithRandomStrategy();
    }

    private static string? FindFailure(Func<ICoyoteRuntime, Task> program, uint seed, bool isPct)
    {
        using var engine = TestingEngine.Create(Configure(Iterations, seed, isPct), program);
        engine.Run();
        return engine.TestReport.BugReports.FirstOrDefault();
    }
}
