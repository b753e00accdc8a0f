namespace Vigil.Sim.Harness;

/// <summary>Draws the steps of short scripts, in which a few keys make requests conflict.</summary>
/// <remarks>The property tests mix them with FsCheck, and the <see cref="WorkloadProfiles"/> by weights.</remarks>
internal static class ShortSteps
{
    /// <summary>Puts the key.</summary>
    public static StepDraw Put { get; } = static (_, key, _) => new PutStep(key, PrevKv: false);

    /// <summary>Puts the key, and asks for its previous value.</summary>
    public static StepDraw Exchange { get; } = static (_, key, _) => new PutStep(key, PrevKv: true);

    /// <summary>Puts some keys in one revision.</summary>
    public static StepDraw PutSeveral { get; } =
        static (draw, _, _) => new TxnStep(0, TxnCondition.None, draw.Keys("puts"), [], Reads: false);

    /// <summary>Compares the key, and then writes and reads some keys.</summary>
    public static StepDraw Txn { get; } = static (draw, key, _) => draw.ConditionalTxn(key) with { Reads = true };

    /// <summary>Deletes the key.</summary>
    public static StepDraw Delete { get; } = static (_, key, _) => new DeleteStep(key, 1, PrevKv: false);

    /// <summary>Compacts at one of the three newest revisions.</summary>
    public static StepDraw Compact { get; } =
        static (draw, _, _) => new CompactStep(draw.Random.OneOf("keeps", [0, 0, 1, 2]));

    /// <summary>Reads all keys, mostly at the current revision.</summary>
    public static StepDraw Get { get; } =
        static (draw, _, _) => new GetStep(0, draw.KeyCount, draw.Random.OneOf("back", [0, 0, 0, 2]), Limit: 0);

    /// <summary>Reads all keys, mostly at an earlier revision.</summary>
    public static StepDraw GetEarlier { get; } =
        static (draw, _, _) => new GetStep(0, draw.KeyCount, draw.Random.Below("back", 5), Limit: 0);

    /// <summary>Watches all keys from the current revision.</summary>
    public static StepDraw WatchFromNow { get; } = static (draw, _, _) => new WatchStep(0, draw.KeyCount, Back: 0);

    /// <summary>Watches all keys from the current or a recent revision.</summary>
    public static StepDraw Watch { get; } = static (draw, _, _) =>
        new WatchStep(0, draw.KeyCount, draw.Random.Below("back", 3)) { Pace = draw.Random.OneOf("pace", [0, 0, 3]) };

    /// <summary>Watches one key or all keys. The reader may be slow, and may request progress.</summary>
    public static StepDraw SlowWatch { get; } = static (draw, _, _) =>
        new WatchStep(0, draw.Random.Below("watched", 4) < 3 ? draw.KeyCount : 1, draw.Random.Below("back", 4))
        {
            Pace = draw.Random.OneOf("pace", [0, 0, 3, 20]),
            AsksEvery = draw.Random.OneOf("progress", [0, 0, 1]),
        };

    /// <summary>Watches all keys from near the compacted revision. The reader may pause for a second.</summary>
    public static StepDraw WatchEarlier { get; } = static (draw, _, _) =>
        new WatchStep(0, draw.KeyCount, draw.Random.Below("back", 5))
        {
            FromCompacted = draw.Random.Chance("at compacted", 33),
            RestMs = draw.Random.OneOf("rest", [0, 0, 1000]),
        };

    /// <summary>Deletes the key and all later keys.</summary>
    public static StepDraw DeleteRange(bool prevKv) =>
        (draw, key, _) => new DeleteStep(key, draw.KeyCount - key, prevKv);
}
