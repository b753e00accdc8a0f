using System.Diagnostics;
using System.Runtime.ExceptionServices;
using Microsoft.Coyote;
using Microsoft.Coyote.Logging;
using Microsoft.Coyote.SystematicTesting;
using Vigil.Sim.Engine.Choices;
using Vigil.Sim.Strategies;

namespace Vigil.Sim.Coyote;

/// <summary>Runs each execution of a search as an iteration of Coyote's testing engine.</summary>
internal static class CoyoteSearch
{
    /// <summary>The maximum number of priority changes or delays in an execution, as in Coyote's portfolio.</summary>
    private const uint Bound = 10;

    /// <summary>The number of decisions after which fair PCT turns random: about half of a sweep's execution.</summary>
    private const uint UnfairDecisions = 200;

    /// <summary>The engine for one of Coyote's strategies; null for any other.</summary>
    /// <param name="strategy">The strategy.</param>
    /// <param name="onReport">Receives Coyote's statistics at the end of a search; null for no callback.</param>
    public static SearchEngine? For(Strategy strategy, Action<CoyoteReport>? onReport = null) =>
        Searches.OfCoyote.Contains(strategy) ? (loop, run) => Run(loop, run, onReport) : null;

    private static void Run(SearchLoop loop, Func<IChooser, ulong, bool> run, Action<CoyoteReport>? onReport)
    {
        var configuration = Configure(loop);
        var seed = loop.Seed;
        ExceptionDispatchInfo? thrown = null;
        using var engine = TestingEngine.Create(configuration, runtime =>
        {
            var continues = false;
            try
            {
                var learns = loop.Strategy == Strategy.CoyoteQLearning;
                continues = run(new CoyoteChooser(runtime, seed, learns), unchecked(seed++));
            }
            catch (Exception failure) when (failure is not ThreadInterruptedException)
            {
                // The engine would report it as a bug of the program under test, but it is one of the harness.
                thrown = ExceptionDispatchInfo.Capture(failure);
            }

            if (!continues)
            {
                // TestingEngine.Stop would let Run return while this iteration is still running.
                configuration.WithTestingIterations(0);
            }
        });
        engine.SetLogger(new TextWriterLogger(TextWriter.Null, VerbosityLevel.None));
        engine.Run();
        thrown?.Throw();
        engine.ThrowIfBugFound();
        onReport?.Invoke(CoyoteReport.Of(engine));
    }

    private static Configuration Configure(SearchLoop loop)
    {
        var configuration = Configuration.Create()
            .WithTestingIterations((uint)loop.Executions)

            // Coyote adds 1 for each iteration, so an execution gets the lower half of its own seed.
            .WithRandomGeneratorSeed(unchecked((uint)loop.Seed))

            // The simulation has its own limits, on steps and on the real time of each.
            .WithMaxSchedulingSteps(int.MaxValue, int.MaxValue)
            .WithDeadlockTimeout(int.MaxValue)
            .WithPartiallyControlledConcurrencyAllowed(false)
            .WithTraceAnalysisEnabled(false)
            .WithTelemetryEnabled(false);
        configuration = loop.Strategy switch
        {
            Strategy.CoyoteRandom => configuration.WithRandomStrategy(),
            Strategy.CoyotePct => configuration.WithPrioritizationStrategy(isFair: false, Bound),
            Strategy.CoyoteFairPct => configuration.WithPrioritizationStrategy(isFair: true, Bound)
                .WithMaxSchedulingSteps(UnfairDecisions, int.MaxValue),
            Strategy.CoyoteDelayBounding => configuration.WithDelayBoundingStrategy(isFair: false, Bound),
            Strategy.CoyoteQLearning => configuration.WithQLearningStrategy(),
            _ => throw new UnreachableException("The strategy is not one of Coyote's."),
        };
        CoyoteInternals.DisableImplicitStateHashing(configuration);
        return configuration;
    }
}
