using Microsoft.Coyote;
using Microsoft.Coyote.Runtime;
using Microsoft.Coyote.SystematicTesting;
using Vigil.Sim.Engine.Choices;
using Vigil.Sim.Strategies;

namespace Vigil.Sim.Coyote;

/// <summary>
/// Tier B: every execution is an iteration of Coyote's testing engine, and Coyote makes every choice.
/// </summary>
/// <remarks>
/// The scheduler is still Vigil's, so Coyote sees a single operation that requests integers. Only strategies that
/// work on integers make sense then: random and Q-learning.
/// </remarks>
internal static class CoyoteSearch
{
    /// <summary>Runs executions until the maximum is reached, or until it may not continue.</summary>
    /// <param name="strategy">One of Coyote's strategies.</param>
    /// <param name="firstSeed">The seed of the first execution; Coyote's seeds have 32 bits.</param>
    /// <param name="executions">The maximum number of executions.</param>
    /// <param name="canContinue">Called after each execution; returns false to stop.</param>
    /// <param name="run">Runs one execution with its chooser and its seed; false when it failed.</param>
    public static void Run(
        Strategy strategy, ulong firstSeed, int executions, Func<bool> canContinue, Func<IChooser, ulong, bool> run)
    {
        var seed = unchecked((uint)firstSeed);
        var iteration = 0U;
        var configuration = Configuration.Create()
            .WithTestingIterations((uint)executions)
            .WithRandomGeneratorSeed(seed)
            .WithMaxSchedulingSteps(10_000_000)
            .WithPotentialDeadlocksReportedAsBugs(false)
            .WithPartiallyControlledConcurrencyAllowed(false)
            .WithTelemetryEnabled(false);
        configuration = strategy == Strategy.CoyoteQLearning
            ? configuration.WithQLearningStrategy()
            : configuration.WithRandomStrategy();
        Exception? broken = null;
        var isOver = false;
        using var engine = TestingEngine.Create(configuration, runtime =>
        {
            if (isOver)
            {
                return;
            }

            var held = true;
            try
            {
                held = run(new CoyoteChooser(runtime), unchecked(seed + iteration++));
            }
            catch (Exception failure) when (failure is not ThreadInterruptedException)
            {
                // The engine would report it as a bug of the program under test, but it is one of the harness.
                broken = failure;
            }

            isOver = broken is not null || !canContinue();
            runtime.Assert(held, "A law was broken.");
        });
        engine.SetLogger(new SilentLogger());
        engine.Run();
        if (broken is not null)
        {
            throw new InvalidOperationException($"The execution could not be run: {broken.Message}", broken);
        }
    }

    private sealed class CoyoteChooser(ICoyoteRuntime runtime) : IChooser
    {
        public int Choose(ChoiceKind kind, string site, int bound) => runtime.RandomInteger(bound);
    }
}
