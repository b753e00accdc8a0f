using FsCheck;
using FsCheck.Fluent;
using Vigil.Core;
using Vigil.Properties.Sequential;
using Vigil.Tests.Support;

namespace Vigil.Properties.Store;

/// <summary>Only a long history has many versions of a key, and many compactions.</summary>
public sealed class LongHistoryProperties
{
    private const int Rounds = 500;

    private static readonly KeySpan Keys = new(0, 8);

    [SeededProperty(MaxTest = 2)]
    public Property The_store_agrees_with_the_model_over_a_long_history()
    {
        var cases = Gen.Choose(0, 1_000_000).Select(Round).ArrayOf(Rounds).Zip(Gen.Choose(1, 5), (rounds, scrubbed) =>
            new SequentialCase
            {
                Limits = new StoreOptions { ScrubRevisionsMax = scrubbed },
                Steps = [.. rounds.SelectMany(steps => steps), new Step.Restart()],
            });
        return Prop.ForAll(cases.Shrinking(), test =>
        {
            var failure = SequentialResult.Of(test).Failure;
            return (failure is null).Label($"{failure}");
        });
    }

    private static Step[] Round(int seed) =>
    [
        new Step.Write(Count: 1, Keys) { HasLease = true },
        new Step.Send(Count: 21, Keys, seed),
        new Step.Compact(new RelativeRevision(Percent: seed % 101, Offset: 0)),
        new Step.Revoke(),
    ];
}
