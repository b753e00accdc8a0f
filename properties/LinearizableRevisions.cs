using FsCheck;
using FsCheck.Fluent;
using Vigil.Properties.Sequential;
using Vigil.Properties.Support;
using Vigil.Sim.Harness;
using Vigil.Tests.Support;

namespace Vigil.Properties;

/// <summary>
/// All writes take effect in one order, which is the order of their revisions. A request that starts after another
/// request has ended comes later in that order. A read shows exactly the writes up to its revision.
/// </summary>
public sealed class LinearizableRevisions : OnEverySystem
{
    private static Gen<ScriptStep> Step => Gen.Frequency(
        (4, Steps.Exchange), (3, Steps.Get), (2, Steps.Txn), (1, Steps.DeleteRange), (1, Steps.WatchFromNow));

    private static Gen<FaultStep> Fault =>
        Gen.OneOf(Faults.Disconnect, Faults.Restart, Faults.LostResponses, Faults.Pause);

    /// <summary>Clients read, write and compare the same keys, and some responses are lost.</summary>
    private protected override Gen<Case> Cases =>
        from first in Gen.Elements(Steps.Exchange, Steps.Exchange, Step) // Most cases begin with racing puts.
        from clients in first.FollowedBy(Step.GrowingList(2, 8)).Between(2, 3)
        from faults in Fault.GrowingList(0, 5)
        from latencies in Gen.Elements(1, 1, 4)
        select new Case(clients, faults, Worlds.Usual with { Latencies = latencies });

    private protected override StepWeights SequentialSteps => new(Requests: 6, Watches: 1, Compactions: 2);

    [SeededProperty(MaxTest = 800)]
    public Property Under_Coyote() => Prop.ForAll(
        Cases.WithVariations().WithShrinking(),
        test => Holds(test.Simulate(Schedulers.Coyote, schedules: 2)));

    private protected override Property Holds(Executions executions) => executions
        .Check(new LinearizableGuarantee())
        .CheckAgainstModel()
        .Require("puts overlapped", history => history.HasOverlappingPuts, percent: 50, inClusters: 10)
        .Require("a response was lost", history => history.HasLostResponse, percent: 25);
}
