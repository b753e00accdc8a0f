using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Suites;

/// <summary>A suite that is a test of a <see cref="SimWorld"/>, and generates its input while it runs.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Test">The test. It makes its loops with <see cref="OperationLoops"/>, so that they can shrink.</param>
/// <param name="OwnLaws">Its laws in addition to <see cref="Law.All"/>. The first covers all unnamed checks.</param>
internal sealed record TestSuite(string Name, Func<SimWorld, Task> Test, IReadOnlyList<string> OwnLaws) : Suite(Name)
{
    private static readonly TestBounds Bounds = TestBounds.Of(VigilCluster.Options);

    /// <summary>The test of each named scope.</summary>
    public IReadOnlyDictionary<string, Func<SimWorld, Task>> Variants { get; init; } =
        new Dictionary<string, Func<SimWorld, Task>>();

    /// <summary>Whether one process at a time generates operations.</summary>
    public bool IsSequential { get; init; }

    /// <inheritdoc/>
    public override IReadOnlyList<string> Laws =>
        [.. OwnLaws.Append(VigilCluster.Progress).Union(Law.All.Select(static law => law.Name))];

    /// <inheritdoc/>
    public override IReadOnlyList<string> Scopes => [.. Variants.Keys.Order(StringComparer.Ordinal)];

    /// <inheritdoc/>
    public override int ShrinkExecutions => 2_000 / Cost;

    /// <summary>The test of a scope.</summary>
    public Func<SimWorld, Task> TestOf(string scope) => scope.Length == 0 ? Test : Variants[scope];

    /// <inheritdoc/>
    public override SuiteRun Run(Setup setup, IChooser chooser, RunOptions options)
    {
        var recorder = options.KeepsTrace
            ? new TraceRecorder
            {
                Messages = new() { Facts = [], OnPlace = options.OnPlace },
                FormatPayload = MessageFormat.OfPayload,
            }
            : null;

        // Finding an unobserved exception takes garbage collections, which a search shares among its executions.
        var settles = options.Seed is null && setup.Laws is [var only] && only == Law.InvariantHeld.Name;
        var report = TestExecution.Run(RunTestAsync, chooser, Bounds, recorder, settles, options.Seed);
        if (options.ChecksDeterminism && report.Broken is null)
        {
            var again = TestExecution.Run(RunTestAsync, new ReplayChooser(report.Choices, isStrict: true), Bounds);
            if (again.Hash != report.Hash)
            {
                var difference = again.Divergence?.Message ?? "the results differ";
                throw new NotDeterministicException(options.Seed ?? 0, difference);
            }
        }

        var finding = report.Broken is { } broken ? ToFinding(broken) : null;
        return new SuiteRun(setup, report.Choices, report.Hash, finding is null ? [] : [finding])
        {
            Report = report,
            Steps = setup.HasOptionalOperations ? report.Choices.Count(Operations.Runs) : 0,
            Events = report.Trace,
            Facts = recorder?.Messages.Facts ?? [],
            Trace = options.KeepsTrace ? CallTrace.Of(report.Trace, finding) : [],
        };

        Task RunTestAsync(SimWorld world)
        {
            if (setup.HasOptionalOperations)
            {
                world.Scheduler.Choices.Owner = () => IsSequential ? "" : world.Scheduler.Current?.Process.Name ?? "";
            }

            return TestOf(setup.Scope)(world);
        }
    }

    private Finding ToFinding(Broken broken)
    {
        var (law, message) = broken switch
        {
            _ when broken.Key == Broken.Runaway || UnobservedCheck.IsUnobserved(broken.Key) =>
                (Law.InvariantHeld.Name, broken.Message),
            { Exception: BrokenException check } => (OwnLaws[0], check.Message),
            { Exception: { } thrown } => (Law.InvariantHeld.Name, broken.Message + ExceptionText.DetailsOf(thrown)),
            { Key: Broken.Deadlock or Broken.StepLimit } => (VigilCluster.Progress, broken.Message),

            // SimWorld.Fail uses the law as the key, and as a prefix of the message.
            _ when Laws.Contains(broken.Key) => (broken.Key, broken.Message[$"{broken.Key}: ".Length..]),
            _ => (OwnLaws[0], broken.Message),
        };
        var general = OwnLaws.Contains(law) ? null : Law.All.FirstOrDefault(known => known.Name == law);
        return new Finding(law, message, general?.Guarantee ?? SuiteProperties.Guarantees[law]) { Key = broken.Key };
    }
}
