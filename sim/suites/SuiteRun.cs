using Vigil.Seams;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;

namespace Vigil.Sim.Suites;

/// <summary>A violation in any suite.</summary>
/// <param name="Law">The name of the law, or of a property's own check.</param>
/// <param name="Message">What happened.</param>
/// <param name="Guarantee">What the law guarantees; empty if it has no description.</param>
internal sealed record Finding(string Law, string Message, string Guarantee = "")
{
    /// <summary>Distinguishes checks of the same law. Shrinking preserves the key.</summary>
    public string Key { get; init; } = Law;

    /// <inheritdoc/>
    public override string ToString() => $"{Law}: {Message}";
}

/// <summary>One execution of any suite.</summary>
/// <param name="Setup">What was run. It includes the generated workload, if the suite has workloads.</param>
/// <param name="Choices">All choices, including the choices that generated the workload.</param>
/// <param name="Hash">The hash of the execution.</param>
/// <param name="Findings">The violations; empty if all laws held.</param>
internal sealed record SuiteRun(Setup Setup, IReadOnlyList<Choice> Choices, ulong Hash, IReadOnlyList<Finding> Findings)
    : IExecution
{
    /// <summary>The suite's own report; null if an exception ended the execution.</summary>
    public IExecution? Report { get; init; }

    /// <summary>The number of choices at the start that generated <see cref="Setup.Workload"/>.</summary>
    public int WorkloadChoices { get; init; }

    /// <summary>The size of the input: operations and faults. Shrinking minimizes it first.</summary>
    public int Steps { get; init; }

    /// <summary>The steps of the printed trace; empty unless <see cref="RunOptions.KeepsTrace"/> was set.</summary>
    public IReadOnlyList<TraceStep> Trace { get; init; } = [];

    /// <summary>The events for the HTML page of a suite without workloads; recorded with the trace.</summary>
    public IReadOnlyList<TraceLine> Events { get; init; } = [];

    /// <summary>The messages for the HTML page of a suite with workloads; recorded with the trace.</summary>
    public MessageLog? Messages { get; init; }

    /// <summary>The states and the deliveries for the HTML page; recorded with the trace.</summary>
    public IReadOnlyList<StepFact> Facts { get; init; } = [];

    /// <summary>The first violation that counts in this setup; null if there is none. A runaway always does.</summary>
    public Finding? Failure => Findings.FirstOrDefault(finding => IsRunaway || Setup.Counts(finding.Law));

    /// <inheritdoc/>
    public bool IsRunaway => Findings is [{ Key: Broken.Runaway }];

    /// <summary>Whether all laws held, including laws that do not count in this setup.</summary>
    public bool Holds => Findings.Count == 0;

    /// <summary>The choices that replay the execution with <see cref="Setup"/>.</summary>
    public IReadOnlyList<Choice> ScheduleChoices => [.. Choices.Skip(WorkloadChoices)];

    /// <inheritdoc/>
    public (int, int) Size => (Steps, Choices.Count(static choice => choice.Value > 0));

    /// <summary>Formats the numbered steps. The middle of a trace with more steps than the limit is left out.</summary>
    public string FormatTrace(int maxLines) =>
        FailureSections.Trace([.. Trace.Select(static step => (step.Text, step.IsMarked))], maxLines);

    /// <summary>Runs the same input and choices with the seeded bug off.</summary>
    public SuiteRun RepeatWithoutMutant() => (Setup with { Mutant = default }).Run(new SiteChooser(ScheduleChoices));

    /// <summary>Runs an execution under the watchdog. An exception that ends the execution is its failure.</summary>
    public static SuiteRun Guard(Setup setup, ChoiceStream choices, ulong? seed, Func<SuiteRun> execute)
    {
        SuiteRun? run = null;
        try
        {
            Watchdog.Guard(() => run = execute(), choices, seed);
            return run ?? throw Invariant.Unreachable("The execution did not run.");
        }
        catch (Exception thrown) when (thrown is not (OutOfMemoryException or ReplayDivergedException))
        {
            return Crashed(setup, choices, thrown);
        }
    }

    private static SuiteRun Crashed(Setup setup, ChoiceStream choices, Exception thrown)
    {
        var runaway = thrown as RunawayException;
        var message = runaway?.Message ?? ExceptionText.Of(thrown);
        var finding = new Finding(Law.InvariantHeld.Name, message, Law.InvariantHeld.Guarantee)
        {
            Key = thrown.GetType().Name,
        };
        var end = TraceLine.OfBreak(at: null, thrown.Message);
        return new SuiteRun(setup, runaway?.Choices ?? choices.Made, choices.Hash, [finding])
        {
            Trace = [TraceStep.Of(end, isMarked: true, index: 0)],
            Events = [end],
        };
    }
}
