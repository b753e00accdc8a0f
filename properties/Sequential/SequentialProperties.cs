using FsCheck;
using FsCheck.Fluent;
using Vigil.Client;
using Vigil.Core;
using Vigil.Embedded;
using Vigil.Properties.Store;
using Vigil.Properties.Support;
using Vigil.Sim.Harness;
using Vigil.Tests.Support;

namespace Vigil.Properties.Sequential;

/// <summary>The core, the embedded store and the client respond to sequential cases as the model does.</summary>
internal static class SequentialProperties
{
    /// <summary>The name of the check in failure reports.</summary>
    public const string CheckName = "MatchesModel";

    private static readonly RequiredOptions PublicOptions = new(
        typeof(StoreOptions), typeof(Core.WatchOptions), typeof(PutOp), typeof(RangeOp), typeof(DeleteRangeOp),
        typeof(VigilStoreOptions), typeof(StoreWatchOptions), typeof(VigilClientOptions), typeof(ClientWatchOptions));

    public static Property WithEveryOption(StepWeights weights) =>
        Prop.ForAll(Cases(random => CaseGenerator.WithOptions(random, weights)), test =>
        {
            var result = SequentialResult.Of(test);
            PublicOptions.Count(result.UsedOptions);
            return Holds(result);
        });

    public static Property InLargeCases(StepWeights weights) =>
        Prop.ForAll(Cases(random => CaseGenerator.Large(random, weights)), test =>
        {
            var result = SequentialResult.Of(test);
            var (stats, scale) = (result.Stats, StoreScale.Default);
            return Holds(result)
                .Classify(stats.Exists(at => at.Revision > 2 * scale.HistoryChunk), "long history", atLeastPercent: 5)
                .Classify(stats.Exists(at => at.Keys > scale.CollectedAtOnce), "many keys", atLeastPercent: 2)
                .Classify(stats.Exists(at => at.Watchers > scale.WatcherTable), "many watchers", atLeastPercent: 1)
                .Classify(stats.Exists(at => at.BlockedTotal > 0), "a full buffer", atLeastPercent: 1)
                .Classify(result.WasInterrupted, "an interrupted call", atLeastPercent: 10);
        });

    public static Property WithManyStreams() => Prop.ForAll(Cases(CaseGenerator.WithManyStreams), test =>
    {
        var result = SequentialResult.Of(test);
        return Holds(result).Classify(result.Stats.Exists(at => at.Streams > 500), "many streams", atLeastPercent: 1);
    });

    private static Arbitrary<SequentialCase> Cases(Func<WorkloadRandom, SequentialCase> generate) =>
        Combinators.Drawn(generate).Shrinking();

    private static Property Holds(SequentialResult result) =>
        (result.Failure is null).Label($"{result.Failure}");
}
