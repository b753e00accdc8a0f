using Vigil.Sim.Testing;

namespace Vigil.Sim.Suites;

/// <summary>Checks that members with little memory serve healthy clients, whatever other clients do.</summary>
internal static class OverloadTest
{
    private static readonly (string Name, Func<SimWorld, Task> RunAsync)[] All =
    [
        ("Floods", FloodScenario.RunAsync),
        ("SlowLists", SlowClientScenarios.ListAsync),
        ("SlowWatches", SlowClientScenarios.WatchAsync),
        ("SlowUploads", SlowClientScenarios.UploadAsync),
        ("OneConnection", SlowClientScenarios.ShareConnectionAsync),
        ("SlowFollower", SlowFollowerScenario.RunAsync),
        ("FallingFollower", SlowFollowerScenario.FallBehindAsync),
        ("Shortage", ShortageScenarios.WaitForMemoryAsync),
        ("KeptFiles", ShortageScenarios.DefragmentAsync),
        ("Cancellation", CancellationScenario.RunAsync),
        ("FullIndex", FullMemberScenarios.FillIndexAsync),
        ("FullStreams", FullMemberScenarios.FillStreamsAsync),
        ("FullWatches", FullShareScenarios.FillWatchesAsync),
        ("FullUsers", FullShareScenarios.FillUsersAsync),
        ("StalledBackups", FullShareScenarios.StallBackupsAsync),
        ("NearlyFull", FullMemberScenarios.FloodNearlyFullAsync),
        ("FullQueue", FullQueueScenario.RunAsync),
    ];

    /// <summary>The scenarios by name.</summary>
    public static IReadOnlyDictionary<string, Func<SimWorld, Task>> Scenarios { get; } = All.ToDictionary();

    /// <summary>Runs one execution of any scenario. The floods vary most, so they get half of the executions.</summary>
    public static Task RunAsync(SimWorld world) => world.Choose("floods", 2) == 0
        ? FloodScenario.RunAsync(world)
        : All[1 + world.Choose("scenario", All.Length - 1)].RunAsync(world);
}
