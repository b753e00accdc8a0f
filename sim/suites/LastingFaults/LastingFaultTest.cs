using Vigil.Sim.Testing;

namespace Vigil.Sim.Suites;

/// <summary>Checks what a cluster must do while one fault persists. The fault is never healed.</summary>
internal static class LastingFaultTest
{
    private static readonly (string Name, Func<SimWorld, Task> RunAsync)[] All =
    [
        ("Failover", FailoverScenario.RunAsync),
        ("Rollback", RollbackScenario.RunAsync),
        ("Divergence", DivergenceScenario.RunAsync),
        ("Alarm", LaggingMemberScenarios.RaiseAlarmAsync),
        ("Join", LaggingMemberScenarios.JoinAsync),
        ("FrozenDisk", FailoverScenario.RenewWithFrozenDiskAsync),
        ("HandOver", LeaderChangeScenarios.HandOverAsync),
        ("LostAlarm", LeaderChangeScenarios.ClearAlarmAsync),
        ("NarrowLinks", StableLeaderScenarios.WriteOverNarrowLinksAsync),
        ("StalledFollower", StableLeaderScenarios.StallFollowerAsync),
        ("Return", LaggingMemberScenarios.ReturnAsync),
        ("LeaderLoss", LeaderLossScenario.RunAsync),
        ("SlowDisks", StableLeaderScenarios.WriteToSlowDisksAsync),
        ("LostWrite", LostWriteScenario.RunAsync),
        ("Backup", MinorityScenarios.BackUpAsync),
        ("Restart", MinorityScenarios.RestartAsync),
    ];

    /// <summary>The scenarios by name.</summary>
    public static IReadOnlyDictionary<string, Func<SimWorld, Task>> Scenarios { get; } = All.ToDictionary();

    /// <summary>Runs one execution of any scenario.</summary>
    public static Task RunAsync(SimWorld world) => All[world.Choose("scenario", All.Length)].RunAsync(world);
}
