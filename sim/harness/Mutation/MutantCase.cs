using Vigil.Sim.Coyote;
using Vigil.Sim.Engine.Choices;
using Vigil.Sim.Engine.Determinism;
using Vigil.Sim.Engine.Schedules;
using Vigil.Sim.Harness.Clusters;
using Vigil.Sim.Harness.Instrumentation;
using Vigil.Sim.Harness.Search;
using Vigil.Sim.Harness.Suites;
using Vigil.Sim.Harness.Suites.Raft;
using Vigil.Sim.Harness.Suites.Recipes;
using Vigil.Sim.Harness.Workloads;
using Vigil.Sim.Strategies;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Harness.Mutation;

/// <summary>The first execution of a search that a deliberate bug made fail.</summary>
/// <param name="Executions">Its number in the search, from 1.</param>
/// <param name="Seed">Its seed.</param>
/// <param name="Execution">Its result; an <see cref="ExecutionReport"/> if it is of a sweep.</param>
internal sealed record MutantFind(int Executions, ulong Seed, IExecution Execution);

/// <summary>A deliberate bug, and a search that must find it.</summary>
/// <param name="Name">The name of its file in <c>sim/mutants/patches</c>.</param>
/// <param name="Setup">What is searched.</param>
internal sealed record MutantCase(string Name, Setup Setup)
{
    /// <summary>The name of one of the <see cref="MutantScopes"/>; empty for the default of the search.</summary>
    public string Scope { get; init; } = "";

    /// <summary>The setting that is the bug, in place of a patch.</summary>
    public BugOption Option { get; init; }

    /// <summary>
    /// The laws of which one must notice it; empty for any check of the search. The first rules the bug out, but a lost
    /// or repeated operation can break another one earlier.
    /// </summary>
    public IReadOnlyList<string> Laws { get; init; } = [];

    /// <summary>The initial number of nodes in a search of Raft, unless the scope has its own.</summary>
    public int RaftMembers { get; init; } = 3;

    /// <summary>Whether a sweep of servers or clusters finds it.</summary>
    public bool IsOfSweep => Setup is Setup.Server or Setup.Clusters;

    /// <summary>The scope of its sweep.</summary>
    public WorkloadScope SweepScope => (Setup == Setup.Server ? MutantScopes.OfServer : MutantScopes.OfClusters)[Scope];

    /// <summary>The number of executions after which a search gives up by default.</summary>
    public int MaxExecutions => IsOfSweep || Setup is Setup.Raft or Setup.Storage ? 1000 : 3000;

    /// <summary>The first seed of the search with an index from 0; far enough from the next not to overlap.</summary>
    public static ulong SeedOf(int search, ulong first = 1) => unchecked(first + ((ulong)search * 1_000_003));

    /// <summary>Searches for the bug; null if it was not found within the limits of the loop.</summary>
    /// <exception cref="ExecutionFailedException">An execution ended with an exception.</exception>
    public MutantFind? Find(SearchLoop loop)
    {
        MutantFind? find = null;
        (loop with { Engine = CoyoteSearch.For(loop.Strategy) }).Run(Execute, (_, _) => find is null);
        return find;

        IExecution Execute(IChooser chooser, ulong seed, int place)
        {
            try
            {
                var (execution, fails) = Run(chooser);
                find = fails ? new MutantFind(place + 1, seed, execution) : null;
                return execution;
            }
            catch (Exception failure) when (failure is not OutOfMemoryException)
            {
                throw new ExecutionFailedException(seed, failure);
            }
        }
    }

    /// <summary>Runs a failing execution again.</summary>
    /// <exception cref="NotDeterministicException">It differs.</exception>
    public void CheckReplay(MutantFind find)
    {
        if (Run(new ReplayChooser(find.Execution.Choices, isStrict: false)).Execution.Hash != find.Execution.Hash)
        {
            throw new NotDeterministicException(find.Seed, $"the failure with {Name} does not replay");
        }
    }

    /// <summary>Runs one execution with the bug, and says whether the bug was noticed.</summary>
    public (IExecution Execution, bool Fails) Run(IChooser chooser)
    {
        if (IsOfSweep)
        {
            return Judge(Sweep.Execute(chooser, new SweepOptions { Scope = SweepScope }, new ActiveMutant(Name)));
        }

        if (Setup == Setup.Raft)
        {
            var mutant = new RaftMutantCase(this);
            var raft = RaftExecution.Run(new ChoiceStream(chooser), mutant.Scope(RaftMembers));
            return (raft, raft.Breaks(mutant.Law));
        }

        using var bug = new ActiveMutant(Name).SwitchOn();
        var report = TestExecution.Run(RunTestAsync, chooser, TestBounds.Of(VigilCluster.Options));
        return (report, report.Broken is not null);
    }

    /// <summary>Whether a sweep's execution broke one of the laws, whose violation then comes first.</summary>
    public (IExecution Execution, bool Fails) Judge(ExecutionReport report)
    {
        // The first violation is the one that is shrunk and explained.
        report = report with { Violations = [.. report.Violations.OrderBy(one => !Laws.Contains(one.Law.Name))] };
        return (report, report.Violations is [var first, ..] && Laws.Contains(first.Law.Name));
    }

    private Task RunTestAsync(SimWorld world) => Scope.Length == 0
        ? SuiteRun.TestOf(Setup).Test(world)
        : RecipeTest.RunAsync(world, Enum.Parse<RecipeKind>(Scope));
}
