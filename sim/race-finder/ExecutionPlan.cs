using Vigil.Sim.Control;
using Vigil.Sim.Engine;

namespace Vigil.Sim.RaceFinder;

/// <summary>What an execution explores, besides the order of threads that wait.</summary>
internal sealed record ExecutionPlan
{
    /// <summary>Whether threads may switch before any free lock is entered.</summary>
    public bool Locks { get; init; }

    /// <summary>Whether packages say when they enter a lock. Otherwise each lock needs a walk of the stack.</summary>
    public bool IsInstrumented { get; init; }

    /// <summary>Whether threads may switch before any use of a field or a collection in instrumented code.</summary>
    public bool Fields { get; init; }

    /// <summary>Whether they may switch before any call of something thread-safe in instrumented code.</summary>
    public bool Calls { get; init; }

    /// <summary>The places at which threads may be paused, as <see cref="SharedUse.Site"/>; null for none.</summary>
    public IReadOnlySet<string>? Focus { get; init; }

    /// <summary>Whether a pause may last for a few milliseconds, in which timers become due.</summary>
    public bool PausesTakeTime { get; init; }

    /// <summary>Whether threads may stay paused while all others wait for short timers.</summary>
    public bool PausesOutlastTimers { get; init; }

    /// <summary>Whether the answer to a database command may be a later step.</summary>
    public bool DelaysAnswers { get; init; }

    /// <summary>Whether another thread of the pool may run a work item than the one that is just free.</summary>
    public bool MovesWork { get; init; }

    /// <summary>Whether the test starts simulated machines. Threads are then paused only in its own code.</summary>
    public bool HasMachines { get; init; }

    /// <summary>The call of a machine before which the first fault begins; null for a random moment.</summary>
    public InjectionPoint? FaultPoint { get; init; }

    /// <summary>Collects the calls that machines make before the first fault; null for no collecting.</summary>
    public InjectionPoints? SeenPoints { get; init; }

    /// <summary>The faults to inject.</summary>
    public Faults Faults { get; init; }

    /// <summary>The machine may be busy for a moment after one of this many first steps.</summary>
    public int StallSteps { get; init; }

    /// <summary>The wall clock at the beginning; null for that of the simulation.</summary>
    public DateTimeOffset? Start { get; init; }

    /// <summary>Whether each reading of a clock is a little later than the one before, as in reality.</summary>
    public bool ReadingTakesTime { get; init; }

    /// <summary>Whether GUIDs differ from those of other executions, even with the same choices.</summary>
    public bool HasUniqueGuids { get; init; }

    /// <summary>How much is recorded about what steps touch.</summary>
    public FootprintDetail FootprintDetail { get; init; }

    /// <summary>Collects the places that threads share; null for no collecting.</summary>
    public SharedSites? Sites { get; init; }

    /// <summary>Collects the uses that run beside another thread; null for no collecting.</summary>
    public SharedUseSet? Covered { get; init; }

    /// <summary>Called before each use at which a preemption would let another thread run.</summary>
    public Action<SharedUse>? OnPreemptible { get; init; }

    /// <summary>Called whenever the code under test draws random bytes.</summary>
    public Action? OnRandom { get; init; }

    /// <summary>Called when several steps could run, unless all are the test framework's.</summary>
    public Action? OnConcurrency { get; init; }

    /// <summary>Called with each of the <see cref="SimulationLimits"/> that the execution meets.</summary>
    public Action<string>? OnLimit { get; init; }

    /// <summary>The choices that determine generated inputs; empty for random inputs.</summary>
    public IReadOnlyList<Choice> Inputs { get; init; } = [];

    /// <summary>Called with each ended call of a generated scenario.</summary>
    public Action<EndedCall>? OnCallEnded { get; init; }

    /// <summary>Called with each data race; true ends the execution with it. Null to ignore races.</summary>
    public Func<DataRace, bool>? IsFailure { get; init; }

    /// <summary>The number of choices after which a debugger stops; null for never.</summary>
    public int? BreaksAfter { get; init; }

    /// <summary>This plan with the switches and faults that an execution had, according to its choices.</summary>
    public ExecutionPlan For(IReadOnlyList<Choice> choices)
    {
        var sites = choices.Select(static choice => choice.Site).ToHashSet(StringComparer.Ordinal);
        return this with
        {
            Locks = sites.Contains(Chance.LockSite),
            Fields = sites.Contains(Chance.FieldSite),
            Calls = sites.Contains(Chance.CallSite),
            Focus = sites.Where(SharedUse.IsSite).ToHashSet(StringComparer.Ordinal),
            PausesTakeTime = sites.Contains(SwitchPoints.TimeSite),
            PausesOutlastTimers = sites.Contains(LongPauses.Site),
            DelaysAnswers = sites.Contains(DelayedAnswer.Site),
            MovesWork = sites.Contains(ThreadScheduler.WorkerSite),
            Faults = FaultInjector.In(choices),
            FaultPoint = InjectionPoint.In(sites),
            Inputs = GeneratedInputs.In(choices),
            StallSteps = choices.Where(static choice => choice.Site == FaultInjector.StallSite)
                .Select(static choice => choice.Bound - 1).FirstOrDefault(),
        };
    }
}
