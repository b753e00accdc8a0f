using Vigil.Sim.Testing;
using Vigil.Sim.World;
using Vigil.Sim.World.Auth;
using Vigil.Sim.World.Fakes;
using Vigil.Sim.World.Recipes;
using Vigil.Sim.World.Services;
using Xunit;
using Xunit.Abstractions;

namespace Vigil.Properties.Bugs;

/// <summary>
/// The deliberate bugs of the client library, of authentication, of locks and of recipes are caught in the simulations
/// of these parts.
/// </summary>
[Trait("Category", "Long")]
public sealed class PartMutantTests(ITestOutputHelper output)
{
    private const int ExecutionsMax = 3000;

    public static TheoryData<string> OfUsers => [.. Patches.Of("impl/server/Auth/"), "ChangeLocally", "CheckAtDoor"];

    /// <summary>Others need a server that compacts, or a saved position.</summary>
    [Theory]
    [InlineData("ResumeFromLastDelivered")]
    [InlineData("ResumeFromNow")]
    [InlineData("RetryUnknownWrites")]
    [InlineData("JoinAnywhere")]
    [InlineData("ShareUnfiltered")]
    [InlineData("DropWhenFull")]
    [InlineData("AnswerEveryRenewal")]
    [InlineData("GiveUpWatch")]
    [InlineData("ResumeAtProgress")]
    [InlineData("StayWithFailed")]
    [InlineData("MistakeCancel")]
    [InlineData("RetryAtOnce")]
    [InlineData("ForgetFailures")]
    public void Every_client_mutant_is_caught(string name) => IsCaught(name, ClientTest.RunAsync);

    [Theory]
    [MemberData(nameof(OfUsers))]
    public void Every_auth_mutant_is_caught(string name) => IsCaught(name, AuthTest.RunAsync);

    [Theory]
    [InlineData("AwaitOneClaim")]
    [InlineData("TrustClaim")]
    [InlineData("WithdrawAny")]
    [InlineData("WithdrawOvertaken")]
    [InlineData("TrustFormerLeader")]
    public void Every_lock_mutant_is_caught(string name) => IsCaught(name, LockTest.RunAsync);

    [Theory]
    [InlineData("StreamNewestParts")]
    [InlineData("TruncateStreamLimit")]
    public void Every_mutant_of_streamed_ranges_is_caught(string name) => IsCaught(name, RangeStreamTest.RunAsync);

    [Theory]
    [InlineData("AwaitOne", nameof(RecipeKind.Mutex))]
    [InlineData("OutliveLease", nameof(RecipeKind.Mutex))]
    [InlineData("WriteUnbound", nameof(RecipeKind.Mutex))]
    [InlineData("IgnoreReaders", nameof(RecipeKind.ReaderWriterLock))]
    [InlineData("CommitAgain", nameof(RecipeKind.Queue))]
    [InlineData("TakeTaken", nameof(RecipeKind.Queue))]
    [InlineData("WatchFromNow", nameof(RecipeKind.Barrier))]
    [InlineData("TrustReads", nameof(RecipeKind.Stm))]
    [InlineData("GiveUpCommit", nameof(RecipeKind.Barrier))]
    [InlineData("KeepDeleted", nameof(RecipeKind.Cache))]
    [InlineData("OneMore", nameof(RecipeKind.Semaphore))]
    [InlineData("LeaveLease", nameof(RecipeKind.Mutex))]
    [InlineData("CountEndedStreams", nameof(RecipeKind.Mutex))]
    [InlineData("KeepCanceledClaim", nameof(RecipeKind.Mutex))]
    [InlineData("RenewOnce", nameof(RecipeKind.Mutex))]
    [InlineData("WatchOneHolder", nameof(RecipeKind.Semaphore))]
    [InlineData("SharePage", nameof(RecipeKind.Queue))]
    [InlineData("TakeNewest", nameof(RecipeKind.Queue))]
    [InlineData("ProclaimUnchecked", nameof(RecipeKind.Election))]
    [InlineData("MissPhantoms", nameof(RecipeKind.Stm))]
    public void Every_recipe_mutant_is_caught(string name, string kind) =>
        IsCaught(name, world => RecipeTest.RunAsync(world, Enum.Parse<RecipeKind>(kind)));

    private void IsCaught(string name, Func<SimWorld, Task> test)
    {
        // The bug is switched on in this thread, where a search without a limit for steps stays.
        using var bug = Mutants.SwitchOn(name);
        var result = Simulation.Search(
            VigilCluster.Options with { Executions = ExecutionsMax, ShrinkExecutionsMax = 0, StepTimeMax = default },
            test);
        Assert.True(result.Failure is not null, $"{name} was not caught in {ExecutionsMax} executions.");
        Assert.True(result.Failure.IsDeterministic, $"{result.Failure}");
        output.WriteLine($"{name}: after {result.Executions}: {result.Failure.Message}");
    }
}
