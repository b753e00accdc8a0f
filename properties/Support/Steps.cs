using FsCheck;
using FsCheck.Fluent;
using Vigil.Sim.Harness;

namespace Vigil.Properties.Support;

/// <summary>Generates single steps of a client, on the keys of <see cref="Worlds.Usual"/>.</summary>
internal static class Steps
{
    /// <inheritdoc cref="ShortSteps.Put"/>
    public static Gen<ScriptStep> Put { get; } = Of(ShortSteps.Put);

    /// <inheritdoc cref="ShortSteps.Exchange"/>
    public static Gen<ScriptStep> Exchange { get; } = Of(ShortSteps.Exchange);

    /// <inheritdoc cref="ShortSteps.PutSeveral"/>
    public static Gen<ScriptStep> PutSeveral { get; } = Of(ShortSteps.PutSeveral);

    /// <inheritdoc cref="ShortSteps.Txn"/>
    public static Gen<ScriptStep> Txn { get; } = Of(ShortSteps.Txn);

    /// <inheritdoc cref="ShortSteps.Delete"/>
    public static Gen<ScriptStep> Delete { get; } = Of(ShortSteps.Delete);

    /// <inheritdoc cref="ShortSteps.DeleteRange"/>
    public static Gen<ScriptStep> DeleteRange { get; } = Of(ShortSteps.DeleteRange(prevKv: true));

    /// <inheritdoc cref="ShortSteps.Compact"/>
    public static Gen<ScriptStep> Compact { get; } = Of(ShortSteps.Compact);

    /// <inheritdoc cref="ShortSteps.Get"/>
    public static Gen<ScriptStep> Get { get; } = Of(ShortSteps.Get);

    /// <inheritdoc cref="ShortSteps.GetEarlier"/>
    public static Gen<ScriptStep> GetEarlier { get; } = Of(ShortSteps.GetEarlier);

    /// <inheritdoc cref="ShortSteps.WatchFromNow"/>
    public static Gen<ScriptStep> WatchFromNow { get; } = Of(ShortSteps.WatchFromNow);

    /// <inheritdoc cref="ShortSteps.Watch"/>
    public static Gen<ScriptStep> Watch { get; } = Of(ShortSteps.Watch);

    /// <inheritdoc cref="ShortSteps.SlowWatch"/>
    public static Gen<ScriptStep> SlowWatch { get; } = Of(ShortSteps.SlowWatch);

    /// <inheritdoc cref="ShortSteps.WatchEarlier"/>
    public static Gen<ScriptStep> WatchEarlier { get; } = Of(ShortSteps.WatchEarlier);

    /// <summary>A lease gets a key, and is then revoked, renewed or inspected. It may expire in between.</summary>
    public static Gen<ScriptStep[]> LeaseLife { get; } =
        from seconds in Gen.Elements(3, 10)
        from key in Gen.Choose(0, Worlds.Usual.Keys - 1)
        from member in Gen.Choose(0, 2)
        let look = new StatusStep(StatusKind.Lease, member) { Lease = 1 }
        let use = Gen.Elements<ScriptStep>(new RevokeStep(1), new KeepAliveStep(1), new PauseStep(1), look)
        from uses in use.Between(1, 3)
        select (ScriptStep[])[new GrantStep(seconds), new PutStep(key, PrevKv: false) { Lease = 1 }, .. uses];

    /// <summary>A key changes twice in one revision, and a watch of that key alone reads it from history.</summary>
    public static Gen<ScriptStep[]> TwiceInOneRevision { get; } =
        from key in Gen.Choose(0, Worlds.Usual.Keys - 1)
        from back in Gen.Choose(1, 3)
        let txn = new TxnStep(key, TxnCondition.None, [key], [key], Reads: false) { Nests = true }
        select (ScriptStep[])[new PutStep(key, PrevKv: false), txn, new WatchStep(key, 1, back)];

    private static Gen<ScriptStep> Of(StepDraw step) => Combinators.Drawn(random =>
    {
        var draws = new StepDraws(random, WorkloadProfiles.Server, Worlds.Usual);
        return step(draws, draws.Key(), count: 1);
    });
}
