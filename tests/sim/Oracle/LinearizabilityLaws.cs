using FsCheck;
using FsCheck.Fluent;
using Vigil.Sim.Harness;
using Vigil.Tests.Support;

namespace Vigil.Tests.Sim.Oracle;

/// <summary>The certificate check, compared with a brute-force search that shares only the model with it.</summary>
public sealed class LinearizabilityLaws
{
    private static readonly Arbitrary<HistoryScript> Small =
        RandomHistories.Of(calls: Gen.Choose(2, 7), isCorrupted: Gen.Elements(false, true), watches: Gen.Constant(0));

    private static readonly Arbitrary<HistoryScript> Correct =
        RandomHistories.Of(calls: Gen.Choose(5, 39), isCorrupted: Gen.Constant(false), watches: Gen.Choose(0, 3));

    /// <summary>On small histories, correct and corrupted ones, the two always agree.</summary>
    [SeededProperty(MaxTest = 6_000)]
    public Property The_certificate_and_the_brute_force_search_never_disagree() => Prop.ForAll(Small, script =>
    {
        var history = script.Run();
        var verdict = new HistoryOracle().Judge(history);
        var isLinearizable = WglSearch.IsLinearizable(history);
        return (verdict.Holds == isLinearizable && !verdict.IsUndecided)
            .Label($"brute force: {isLinearizable}; {Stories.Write(history, verdict)}")
            .Classify(isLinearizable, "linearizable")
            .Classify(!isLinearizable, "not linearizable")
            .Classify(verdict.AppliedUnknownWrites > 0, "with unknown writes that took effect");
    });

    /// <summary>
    /// No false alarms: the history of a correct store is accepted even if many outcomes are unknown.
    /// </summary>
    [SeededProperty(MaxTest = 1_000)]
    public Property A_correct_history_is_always_accepted() => Prop.ForAll(Correct, script =>
    {
        var history = script.Run();
        var verdict = new HistoryOracle().Judge(history);
        return verdict.Holds
            .Label(Stories.Write(history, verdict))
            .Classify(verdict.IsUndecided, "undecided")
            .Classify(verdict.AppliedUnknownWrites > 0, "with unknown writes that took effect");
    });
}
