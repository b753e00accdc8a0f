using System.Runtime.ExceptionServices;
using Microsoft.Coyote.Runtime;
using Microsoft.Coyote.Specifications;
using Vigil.Sim.Engine.Choices;
using Vigil.Sim.Engine.Scheduling;

namespace Vigil.Sim.Coyote;

/// <summary>Runs each process of one execution as an operation of Coyote, which decides who goes next.</summary>
/// <remarks>
/// An operation is enabled while its process has an enabled step, and Coyote also picks which of them it takes. The
/// workload, latencies and faults are no matter of scheduling, and follow from the seed. Coyote runs one thread at a
/// time, so nothing here needs a lock.
/// </remarks>
/// <param name="runtime">The runtime of the iteration.</param>
/// <param name="seed">The seed of the execution.</param>
/// <param name="learns">Whether the strategy needs to know the state of the execution.</param>
internal sealed class CoyoteChooser(ICoyoteRuntime runtime, ulong seed, bool learns) : IChooser, IProcessScheduler
{
    private readonly RandomWalk _values = new(seed);

    /// <summary>The processes whose operations have begun and not ended, in that order.</summary>
    private readonly List<SimProcess> _running = [];

    /// <summary>The process of each enabled step; empty when the execution is over.</summary>
    private readonly List<SimProcess> _ready = [];

    private SimProcess? _turn;
    private ExceptionDispatchInfo? _failure;

    /// <inheritdoc/>
    public IProcessScheduler Processes => this;

    /// <inheritdoc/>
    public int Choose(ChoiceKind kind, string site, int bound) => _values.Choose(kind, site, bound);

    /// <inheritdoc/>
    public int ChooseStep(ReadOnlySpan<Step> enabled)
    {
        var own = _ready.Count(process => process == _turn);
        var place = _ready.FindIndex(process => process == _turn);
        for (var skip = own > 1 ? runtime.RandomInteger(own) : 0; skip > 0; skip--)
        {
            place = _ready.FindIndex(place + 1, process => process == _turn);
        }

        return place;
    }

    /// <inheritdoc/>
    public void Run(Scheduler scheduler, Task end, int maxSteps)
    {
        var context = ExecutionContext.Capture() ?? throw new InvalidOperationException("Context flow is suppressed.");
        if (learns)
        {
            Specification.RegisterStateHashingFunction(HashState);
        }

        var threads = new List<OperationThread>();
        FindReady();
        Operation.PauseUntil(() => _running.Count == 0);
        threads.ForEach(static thread => thread.Release());
        _failure?.Throw();

        void FindReady()
        {
            _ready.Clear();
            if (_failure is null && scheduler.CanStep(end, maxSteps))
            {
                foreach (var step in scheduler.Candidates)
                {
                    _ready.Add(step.Lane.Process);
                    if (!_running.Contains(step.Lane.Process))
                    {
                        Start(step.Lane.Process);
                    }
                }
            }
        }

        void Start(SimProcess process)
        {
            _running.Add(process);

            // Each operation gets a group of its own. In one group, PCT and delay bounding would choose at random.
            var operation = Operation.CreateNext() ?? throw new InvalidOperationException("Coyote is not running.");
            CoyoteInternals.WaitWithoutSpinning(operation);
            Operation.Start(operation);

            // The context of the execution may only arrive on the thread once that is known to belong to it.
            threads.Add(OperationThread.Start(() => scheduler.OnThread(RunInContext)));

            void RunInContext() => ExecutionContext.Run(context, _ => RunOperation(operation, process), null);
        }

        void RunOperation(ulong operation, SimProcess process)
        {
            try
            {
                Operation.OnStarted(operation);
                TakeSteps(process);
                Operation.OnCompleted();
                Operation.ScheduleNext();
            }
            catch (ThreadInterruptedException)
            {
                // Coyote has abandoned the iteration, and its engine reports why.
            }
            finally
            {
                CoyoteInternals.DetachThread();
            }
        }

        void TakeSteps(SimProcess process)
        {
            Func<bool> isEnabled = () => _ready.Count == 0 || !process.IsAlive || _ready.Contains(process);
            for (Operation.PauseUntil(isEnabled); _ready.Contains(process); Operation.PauseUntil(isEnabled))
            {
                _turn = process;
                try
                {
                    scheduler.TakeStep();
                    FindReady();
                }
                catch (Exception failure) when (failure is not ThreadInterruptedException)
                {
                    _failure = ExceptionDispatchInfo.Capture(failure);
                    _ready.Clear();
                }

                if (_ready.Contains(process) && !_ready.TrueForAll(other => other == process))
                {
                    Operation.ScheduleNext();
                }
            }

            _running.Remove(process);
        }
    }

    /// <summary>The state for Q-learning: the number of enabled steps of each process.</summary>
    private int HashState() =>
        _running.Aggregate(0, (hash, process) => unchecked((hash * 31) + _ready.Count(other => other == process)));
}
