using System.Runtime.ExceptionServices;
using Microsoft.Coyote;
using Microsoft.Coyote.Runtime;
using Microsoft.Coyote.SystematicTesting;
using Vigil.Sim.Engine.Choices;
using Vigil.Sim.Strategies;

namespace Vigil.Sim.Harness.Search.Coyote;

/// <summary>
/// Every execution is an iteration of Coyote's testing engine, and Coyote makes every choice.
/// </summary>
/// <remarks>
/// The scheduler is still Vigil's, so Coyote sees a single operation that requests integers. Only strategies that
/// work on integers make sense then: random and Q-learning.
/// </remarks>
internal static class CoyoteSearch
{
    /// <summary>The engine for one of Coyote's strategies; null for any other. Its seeds have 32 bits.</summary>
    public static SearchEngine? For(Strategy strategy) =>
        strategy is Strategy.CoyoteRandom or Strategy.CoyoteQLearning ? Run : null;

    private static void Run(SearchLoop loop, Func<IChooser, ulong, bool> run)
    {
        var seed = unchecked((uint)loop.Seed);
        var iteration = 0U;
        var configuration = Configuration.Create()
            .WithTestingIterations((uint)loop.Executions)
            .WithRandomGeneratorSeed(seed)
            .WithMaxSchedulingSteps(10_000_000)

            // Work that makes no choice of Coyote's, such as shrinking a failure, is no deadlock.
            .WithDeadlockTimeout(int.MaxValue)
            .WithPotentialDeadlocksReportedAsBugs(false)
            .WithPartiallyControlledConcurrencyAllowed(false)
            .WithTelemetryEnabled(false);
        configuration = loop.Strategy == Strategy.CoyoteQLearning
            ? configuration.WithQLearningStrategy()
            : configuration.WithRandomStrategy();
        ExceptionDispatchInfo? thrown = null;
        using var engine = TestingEngine.Create(configuration, runtime =>
        {
            var continues = false;
            try
            {
                continues = run(new CoyoteChooser(runtime), unchecked(seed + iteration++));
            }
            catch (Exception failure) when (failure is not ThreadInterruptedException)
            {
                // The engine would report it as a bug of the program under test, but it is one of the harness.
                thrown = ExceptionDispatchInfo.Capture(failure);
            }

            // The engine stops at its first failed assertion.
            runtime.Assert(continues, "The search is over.");
        });
        engine.SetLogger(new SilentLogger());
        engine.Run();
        thrown?.Throw();
    }

    private sealed class CoyoteChooser(ICoyoteRuntime runtime) : IChooser
    {
        public int Choose(ChoiceKind kind, string site, int bound) => runtime.RandomInteger(bound);
    }
}
