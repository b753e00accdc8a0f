using System.Diagnostics;
using System.Runtime.ExceptionServices;
using Microsoft.Coyote;
using Microsoft.Coyote.Logging;
using Microsoft.Coyote.Runtime;
using Microsoft.Coyote.SystematicTesting;
using Vigil.Sim.Engine.Choices;
using Vigil.Sim.Engine.Schedules;
using Vigil.Sim.Strategies;

namespace Vigil.Sim.Coyote;

/// <summary>Runs executions as iterations of one testing engine of Coyote. Not thread-safe.</summary>
internal sealed class CoyoteEngine : IDisposable
{
    /// <summary>The maximum number of priority changes or delays in an execution, as in Coyote's portfolio.</summary>
    private const uint Bound = 10;

    /// <summary>The number of decisions after which fair PCT turns random: about half of a sweep's execution.</summary>
    private const uint UnfairDecisions = 200;

    private readonly Strategy _strategy;
    private readonly TestingEngine _engine;
    private Action<ICoyoteRuntime>? _test;
    private uint _iterations;

    /// <summary>Creates an engine for one of Coyote's strategies.</summary>
    public CoyoteEngine(Strategy strategy)
    {
        _strategy = strategy;
        _engine = TestingEngine.Create(Configure(strategy), (ICoyoteRuntime runtime) => _test?.Invoke(runtime));
        _engine.SetLogger(new TextWriterLogger(TextWriter.Null, VerbosityLevel.None));
    }

    /// <summary>Runs one iteration, and rethrows the exception of <paramref name="execute"/>, if any.</summary>
    /// <param name="seed">The seed of the execution. Coyote uses its lower half.</param>
    /// <param name="maxLength">The greatest <see cref="CoyoteIteration.Length"/> of the search so far.</param>
    /// <param name="execute">Runs the execution with a chooser.</param>
    public CoyoteIteration Run(ulong seed, int maxLength, Func<IChooser, IExecution> execute)
    {
        IExecution? execution = null;
        ExceptionDispatchInfo? thrown = null;
        _test = runtime =>
        {
            try
            {
                CoyoteInternals.WaitWithoutSpinning(operation: 0);
                execution = execute(new CoyoteChooser(runtime, seed, learns: _strategy == Strategy.CoyoteQLearning));
            }
            catch (Exception failure) when (failure is not ThreadInterruptedException)
            {
                // The engine would report it as a bug of the program under test, but it is one of the harness.
                thrown = ExceptionDispatchInfo.Capture(failure);
            }

            CoyoteInternals.ClearTrace(_engine);
        };
        _engine.TestReport = new TestReport(_engine.TestReport.Configuration);
        CoyoteInternals.SetLength(_engine, maxLength);
        CoyoteInternals.RunIteration(_engine, _iterations++, unchecked((uint)seed));
        thrown?.Throw();
        _engine.ThrowIfBugFound();
        return new CoyoteIteration(
            execution ?? throw new InvalidOperationException("Coyote ended an iteration before its execution."),
            _engine.TestReport,
            CoyoteInternals.GetLength(_engine));
    }

    /// <inheritdoc/>
    public void Dispose() => _engine.Dispose();

    private static Configuration Configure(Strategy strategy)
    {
        var configuration = Configuration.Create()

            // The simulation has its own limits, on steps and on the real time of each.
            .WithMaxSchedulingSteps(int.MaxValue, int.MaxValue)
            .WithDeadlockTimeout(int.MaxValue)
            .WithPartiallyControlledConcurrencyAllowed(false)
            .WithTraceAnalysisEnabled(false)
            .WithTelemetryEnabled(false);
        configuration = strategy switch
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
