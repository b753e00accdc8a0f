using FsCheck;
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

    private static Gen<ScriptStep> Of(StepDraw step) => Combinators.Drawn(random =>
    {
        var draws = new StepDraws(random, WorkloadProfiles.Server, Worlds.Usual);
        return step(draws, draws.Key(), count: 1);
    });
}
