using Vigil.Sim.Engine.Choices;
using Vigil.Sim.Engine.Determinism;
using Vigil.Sim.Engine.Schedules;
using Vigil.Sim.Harness.Clusters;
using Vigil.Sim.Harness.Search;
using Vigil.Sim.Harness.Search.Coyote;
using Vigil.Sim.Harness.Suites.Auth;
using Vigil.Sim.Harness.Suites.Client;
using Vigil.Sim.Harness.Suites.Raft;
using Vigil.Sim.Harness.Suites.Recipes;
using Vigil.Sim.Harness.Suites.Services;
using Vigil.Sim.Harness.Suites.Storage;
using Vigil.Sim.Strategies;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Harness.Mutation;

/// <summary>The first execution of a search that a deliberate bug made fail.</summary>
/// <param name="Executions">Its number in the search, from 1.</param>
/// <param name="Seed">Its seed.</param>
/// <param name="Execution">Its result; an <see cref="ExecutionReport"/> if it is of a sweep.</param>
internal sealed record MutantFind(int Executions, ulong Seed, IExecution Execution);

/// <summary>A deliberate bug, and the search that must find it.</summary>
/// <param name="Name">The name of its patch in <c>sim/mutants/patches</c>.</param>
/// <param name="Setup">What is searched.</param>
/// <param name="Law">The law that must notice it; empty for any law of that search.</param>
/// <param name="Run">Runs one execution with the bug, and says whether the bug was noticed.</param>
internal sealed record MutantCase(
    string Name, Setup Setup, string Law, Func<IChooser, (IExecution Execution, bool Fails)> Run)
{
    /// <summary>All cases. A bug that several searches must find has one for each.</summary>
    public static IReadOnlyList<MutantCase> All { get; } =
    [
        .. Mutants.AllNames.Select(OfSweep),
        .. RaftMutantCase.All.Select(static mutant => OfRaft(mutant, members: 3)),
        .. OfTest(
            Setup.Storage, StorageTest.RunAsync,
            "AppendAfterFailedSync", "CutMiddle", "DeleteAtOnce", "DeleteBeforeSnapshot", "ForgetTruncate",
            "KeepLogAtInstall", "KeepReplaced", "LoseHardStateAtRoll", "RenameBeforeSync", "SkipCrc",
            "SkipDirectorySync", "SkipSync", "TrustNames", "TrustPageCache"),
        .. OfTest(
            Setup.Client, ClientTest.RunAsync,
            "AnswerEveryRenewal", "DropWhenFull", "ForgetFailures", "GiveUpWatch", "JoinAnywhere", "MistakeCancel",
            "ResumeAtProgress", "ResumeFromLastDelivered", "ResumeFromNow", "RetryAtOnce", "RetryUnknownWrites",
            "ShareUnfiltered", "StayWithFailed"),
        .. OfTest(
            Setup.Auth, AuthTest.RunAsync,
            "ChangeLocally", "CheckAtDoor", "ExpireTokenInUse", "FirstKeyOfRange", "ForgetDeniedRevoke",
            "ForgetInSnapshot", "ForgetRights", "KeepDeletedRoles", "KeepStreams", "KeepTokens",
            "OnePermissionOfRange", "OpenMaintenance", "ReviveToken", "SkipCompares", "SkipFailure", "SkipLeaseOfPut",
            "SkipNested", "SkipPrevOfDelete", "SkipPrevOfPut", "SkipRevokedKeys", "TokensForever", "TrustOldState",
            "WatchUnconfirmed"),
        .. OfTest(
            Setup.Locks, LockTest.RunAsync,
            "AwaitOneClaim", "CampaignAtModRevision", "IgnoreOwnClaim", "ProclaimWithoutLease", "SkipEqualLeader",
            "TrustClaim", "TrustFormerLeader", "WithdrawAny", "WithdrawOvertaken"),
        .. OfTest(
            Setup.Operators, OperatorTest.RunAsync,
            "ForgetUserSince", "KeepAlarmsAtInstall", "ListKeysLocally", "TrustAddedUrl", "UpdateToVoter"),
        .. OfTest(Setup.RangeStreams, RangeStreamTest.RunAsync, "StreamNewestParts", "TruncateStreamLimit"),
        .. OfRecipe(
            RecipeKind.Mutex,
            "AwaitOne", "CommitAtRetry", "CountFromAnswer", "KeepCanceledClaim", "LeaveLease", "OutliveLease",
            "RenewOnce", "TrustOwnClaim", "WriteUnbound"),
        .. OfRecipe(RecipeKind.ReaderWriterLock, "IgnoreReaders"),
        .. OfRecipe(RecipeKind.Semaphore, "OneMore", "WatchOneHolder"),
        .. OfRecipe(RecipeKind.Election, "FollowGoneLeader", "ProclaimUnchecked"),
        .. OfRecipe(RecipeKind.Queue, "CommitAgain", "DequeueFromNow", "SharePage", "TakeNewest", "TakeTaken"),
        .. OfRecipe(RecipeKind.Barrier, "GiveUpCommit", "MissShortOpening", "WatchFromNow"),
        .. OfRecipe(RecipeKind.Stm, "AdvanceReadRevision", "MissPhantoms", "TrustReads"),
        .. OfRecipe(RecipeKind.Cache, "KeepDeleted"),
    ];

    /// <summary>The number of executions within which the random walk must find it from seed 1.</summary>
    public int ExecutionsMax => Setup is Setup.Server or Setup.Clusters or Setup.Raft or Setup.Storage ? 1000 : 3000;

    /// <summary>The case of a bug that a sweep of servers or clusters finds.</summary>
    /// <param name="name">One of <see cref="Mutants.AllNames"/>.</param>
    public static MutantCase OfSweep(string name)
    {
        var (laws, options) = (Mutants.LawsFor(name), new SweepOptions { Scope = Mutants.ScopeFor(name) });
        return new MutantCase(name, options.Scope.Members.Count > 0 ? Setup.Clusters : Setup.Server, laws[0].Name, Run);

        (IExecution, bool) Run(IChooser chooser)
        {
            // The first violation is the one that is shrunk and explained.
            var report = Sweep.Execute(chooser, options, new Mutants(name));
            report = report with { Violations = [.. report.Violations.OrderBy(one => !laws.Contains(one.Law))] };
            return (report, report.Violations is [var first, ..] && laws.Contains(first.Law));
        }
    }

    /// <summary>The case of a bug that a search of Raft alone finds.</summary>
    /// <param name="mutant">The bug.</param>
    /// <param name="members">The initial number of nodes, unless the bug needs another one.</param>
    public static MutantCase OfRaft(RaftMutantCase mutant, int members) =>
        new(mutant.Name, Setup.Raft, mutant.Law.Name, chooser =>
        {
            var report = RaftExecution.Run(new ChoiceStream(chooser), mutant.Scope(members));
            return (report, report.Breaks(mutant.Law));
        });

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

    private static IEnumerable<MutantCase> OfRecipe(RecipeKind kind, params string[] names) =>
        OfTest(Setup.Recipes, world => RecipeTest.RunAsync(world, kind), names);

    private static IEnumerable<MutantCase> OfTest(Setup setup, Func<SimWorld, Task> test, params string[] names) =>
        names.Select(name => new MutantCase(name, setup, "", chooser =>
        {
            using var bug = Mutants.SwitchOn(name);
            var report = TestExecution.Run(test, chooser, TestBounds.Of(VigilCluster.Options));
            return (report, report.Broken is not null);
        }));
}
