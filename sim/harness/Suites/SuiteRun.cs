using Vigil.Sim.Engine.Choices;
using Vigil.Sim.Engine.Schedules;
using Vigil.Sim.Harness.Checks;
using Vigil.Sim.Harness.Clusters;
using Vigil.Sim.Harness.Instrumentation;
using Vigil.Sim.Harness.Mutation;
using Vigil.Sim.Harness.Search;
using Vigil.Sim.Harness.Suites.Auth;
using Vigil.Sim.Harness.Suites.Client;
using Vigil.Sim.Harness.Suites.Embedded;
using Vigil.Sim.Harness.Suites.Procedures;
using Vigil.Sim.Harness.Suites.Raft;
using Vigil.Sim.Harness.Suites.Recipes;
using Vigil.Sim.Harness.Suites.Requests;
using Vigil.Sim.Harness.Suites.Services;
using Vigil.Sim.Harness.Suites.Storage;
using Vigil.Sim.Harness.Workloads;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Harness.Suites;

/// <summary>One execution of any suite, with the laws that it broke.</summary>
/// <param name="Laws">The distinct names of the broken laws; empty when all held.</param>
/// <param name="Message">What happened instead; null when all held.</param>
/// <param name="Report">The suite's own report; null when the execution ended with an exception.</param>
internal sealed record SuiteRun(IReadOnlyList<string> Laws, string? Message, IExecution? Report) : IExecution
{
    /// <summary>The scope for running Raft alone.</summary>
    public static readonly RaftScope RaftAlone = new();

    /// <summary>Used in place of a law: the execution ended with an exception, which fails every sweep.</summary>
    public const string Exception = "an exception";

    /// <summary>The law of the log: exactly what was acknowledged is recovered, or the start is refused.</summary>
    public const string Recovered = "Recovered";

    /// <summary>The law of the client library: it behaves as documented.</summary>
    public const string Documented = "Documented";

    /// <summary>The law of authentication: every user has exactly the permissions of that moment.</summary>
    public const string Authorized = "Authorized";

    /// <summary>
    /// The law of locks and other recipes: nothing is held by two owners, and no resources are left behind.
    /// </summary>
    public const string Held = "Held";

    private static readonly SweepOptions OneServer =
        new() { Scope = new WorkloadScope { Added = AdditionShares.Dense } };

    private static readonly SweepOptions Clusters =
        new() { Scope = WorkloadScope.OfCluster(3, 1, 5, 2) with { Added = AdditionShares.Dense } };

    /// <inheritdoc/>
    public IReadOnlyList<Choice> Choices => Report?.Choices ?? [];

    /// <inheritdoc/>
    public ulong Hash => Report?.Hash ?? 0;

    /// <inheritdoc/>
    public (int, int) Size => Report?.Size ?? default;

    /// <summary>What tells its failure from others; null when all laws held.</summary>
    public string? Key => (Report as TestReport)?.Broken?.Key ?? (Laws.Count > 0 ? Laws[0] : null);

    /// <summary>The lines of the story, if they were asked for and the suite has no workload.</summary>
    public IReadOnlyList<string> Story => Report switch
    {
        RaftReport raft => raft.Trace,
        TestReport test => [.. test.Trace.Select(static line => $"{line}")],
        _ => [],
    };

    /// <summary>Runs an execution.</summary>
    /// <param name="setup">The suite.</param>
    /// <param name="chooser">Makes the choices.</param>
    /// <param name="mutant">The deliberate bug to switch on.</param>
    /// <param name="keepsStory">Whether to record <see cref="Story"/>.</param>
    public static SuiteRun Of(Setup setup, IChooser chooser, ActiveMutant mutant = default, bool keepsStory = false)
    {
        using var bug = mutant.SwitchOn();
        try
        {
            return setup switch
            {
                Setup.Server => OfSweep(Sweep.Execute(chooser, OneServer, mutant)),
                Setup.Clusters => OfSweep(Sweep.Execute(chooser, Clusters, mutant)),
                Setup.Raft => OfRaft(
                    RaftExecution.Run(new ChoiceStream(chooser), RaftAlone with { KeepsTrace = keepsStory })),
                _ => OfTest(setup, chooser, keepsStory),
            };
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            // A mutant may cause any exception, and every one counts as a detection.
            return new SuiteRun([Exception], ExceptionText.Of(failure), null);
        }
    }

    /// <summary>The test of a suite that runs in the world that users get, and the name of its law.</summary>
    public static (Func<SimWorld, Task> Test, string Law) TestOf(Setup setup) => setup switch
    {
        Setup.Storage => (StorageTest.RunAsync, Recovered),
        Setup.Client => (ClientTest.RunAsync, Documented),
        Setup.Auth => (AuthTest.RunAsync, Authorized),
        Setup.Users => (UserTest.RunAsync, Authorized),
        Setup.Locks => (LockTest.RunAsync, Held),
        Setup.Recipes => (RecipeTest.RunAsync, Held),
        Setup.RangeStreams => (RangeStreamTest.RunAsync, Documented),
        Setup.Operators => (OperatorTest.RunAsync, Documented),
        Setup.Requests => (RequestTest.RunAsync, Documented),
        Setup.Limits => (LimitTest.RunAsync, Documented),
        Setup.Store => (StoreTest.RunAsync, Documented),
        Setup.Embedded => (EmbeddedTest.RunAsync, Documented),
        Setup.Procedures => (ProcedureTest.RunAsync, Documented),
        Setup.Freshness => (FreshnessTest.RunAsync, FreshnessTest.Fresh),
        _ => throw new ArgumentOutOfRangeException(nameof(setup), setup, "This suite is not a test."),
    };

    private static SuiteRun OfRaft(RaftReport report) => new(
        [.. report.Violations.Select(static violation => violation.Law.ToString()).Distinct()],
        report.Violations.Select(static violation => $"{violation.Law.Name}: {violation.Message}").FirstOrDefault(),
        report);

    private static SuiteRun OfSweep(ExecutionReport report) => new(
        [.. report.Violations.Select(static violation => violation.Law.Name).Distinct()],
        report.Violations.Select(static violation => violation.ToString()).FirstOrDefault(),
        report);

    private static SuiteRun OfTest(Setup setup, IChooser chooser, bool keepsStory)
    {
        var (test, law) = TestOf(setup);
        var report = TestExecution.Run(
            test, chooser, TestBounds.Of(VigilCluster.Options), keepsStory ? new TraceRecorder() : null);
        return report.Broken switch
        {
            null => new SuiteRun([], null, report),
            { Exception: { } thrown and not BrokenException } broken =>
                new SuiteRun([law], broken.Message + ExceptionText.FramesOf(thrown), report),
            var broken => new SuiteRun([law], broken.Message, report),
        };
    }
}
