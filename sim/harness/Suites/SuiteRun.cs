using Vigil.Sim.Engine.Choices;
using Vigil.Sim.Harness.Clusters;
using Vigil.Sim.Harness.Search;
using Vigil.Sim.Harness.Suites.Auth;
using Vigil.Sim.Harness.Suites.Client;
using Vigil.Sim.Harness.Suites.Raft;
using Vigil.Sim.Harness.Suites.Recipes;
using Vigil.Sim.Harness.Suites.Services;
using Vigil.Sim.Harness.Suites.Storage;
using Vigil.Sim.Harness.Workloads;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Harness.Mutation.Scoring;

/// <summary>One execution of a setup, with the laws that it broke.</summary>
/// <param name="Laws">The distinct names of the broken laws; empty when all held.</param>
/// <param name="Message">What happened instead; null when all held.</param>
/// <param name="Choices">The choices made; empty when the execution ended with an exception.</param>
internal sealed record ScoredRun(IReadOnlyList<string> Laws, string? Message, IReadOnlyList<Choice> Choices)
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

    /// <summary>The report for a setup of the whole system; null for others, and after an exception.</summary>
    public ExecutionReport? System { get; private init; }

    /// <summary>The report for Raft alone; null for other setups.</summary>
    public RaftReport? Raft { get; private init; }

    /// <summary>Runs an execution.</summary>
    public static ScoredRun Of(Setup setup, IChooser chooser)
    {
        try
        {
            return setup switch
            {
                Setup.Raft => OfRaft(chooser),
                Setup.Storage => OfTest(chooser, StorageTest.RunAsync, Recovered),
                Setup.Client => OfTest(chooser, ClientTest.RunAsync, Documented),
                Setup.Auth => OfTest(chooser, AuthTest.RunAsync, Authorized),
                Setup.Locks => OfTest(chooser, LockTest.RunAsync),
                Setup.Recipes => OfTest(chooser, RecipeTest.RunAsync),
                Setup.RangeStreams => OfTest(chooser, RangeStreamTest.RunAsync, Documented),
                Setup.Operators => OfTest(chooser, OperatorTest.RunAsync, Documented),
                Setup.Server => OfSystem(chooser, OneServer),
                _ => OfSystem(chooser, Clusters),
            };
        }
        catch (OutOfMemoryException)
        {
            throw;
        }
        catch (Exception failure)
        {
            // A mutant may cause any exception, and every one counts as a detection.
            return new ScoredRun([Exception], $"{failure.GetType().Name}: {failure.Message}", []);
        }
    }

    private static ScoredRun OfRaft(IChooser chooser)
    {
        var report = RaftExecution.Run(new ChoiceStream(chooser), RaftAlone);
        return new ScoredRun(
            [.. report.Violations.Select(violation => violation.Law.ToString()).Distinct()],
            report.Violations.Select(violation => violation.ToString()).FirstOrDefault(),
            report.Choices)
        {
            Raft = report,
        };
    }

    /// <summary>Runs one execution of a test in the world that users get.</summary>
    private static ScoredRun OfTest(IChooser chooser, Func<SimWorld, Task> test, string law = Held)
    {
        var report = TestExecution.Run(test, chooser, TestBounds.Of(VigilCluster.Options));
        return new ScoredRun(report.Broken is null ? [] : [law], report.Broken?.Message, report.Choices);
    }

    private static ScoredRun OfSystem(IChooser chooser, SweepOptions options)
    {
        var report = Sweep.Execute(chooser, options, default);
        return new ScoredRun(
            [.. report.Violations.Select(violation => violation.Law.Name).Distinct()],
            report.Violations.Select(violation => violation.ToString()).FirstOrDefault(),
            report.Choices)
        {
            System = report,
        };
    }
}
