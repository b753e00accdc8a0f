using FsCheck;
using FsCheck.Fluent;
using Vigil.Core;
using Vigil.Properties.Sequential;
using Vigil.Tests.Support;

namespace Vigil.Properties.Store;

/// <summary>The store gives the same answers as the reference model, field by field.</summary>
public sealed class ModelAgainstStore
{
    /// <summary>100 sequences of 400 requests.</summary>
    [SeededProperty(MaxTest = 100)]
    public Property The_store_agrees_with_the_model() => Prop.ForAll(Cases(requests: 400), Compare);

    /// <summary>
    /// Two sequences of 12,000 requests reach what only a long history has: many versions and many compactions.
    /// </summary>
    [SeededProperty(MaxTest = 2)]
    public Property The_store_agrees_with_the_model_over_a_long_history() =>
        Prop.ForAll(Cases(requests: 12_000), Compare);

    private static Arbitrary<Case> Cases(int requests) => RandomRequests.Sequence(requests)
        .Zip(Gen.Choose(1, 5), (sequence, scrubbed) => new Case(sequence, scrubbed))
        .Shrinking();

    private static Property Compare(Case test)
    {
        var result = SequentialResult.Of(new SequentialCase
        {
            Limits = new StoreOptions { ScrubRevisionsMax = test.ScrubRevisionsMax },
            Steps = [.. test.Requests.OnModel().Select(sent => new Step.Call(sent.Request)), new Step.Restart()],
        });
        return (result.Failure is null).Label($"{result.Failure}");
    }

    private sealed record Case(RequestSequence Requests, int ScrubRevisionsMax);
}
