namespace Vigil.Sim.Harness.Mutation.Museum;

/// <summary>The exhibits of the museum.</summary>
internal static class Catalog
{
    /// <summary>The exhibits in groups, from basic reads and writes to watches.</summary>
    public static IReadOnlyList<(string Name, IReadOnlyList<Exhibit> Exhibits)> Groups { get; } =
    [
        ("Writes and reads", ReadExhibits.All),
        ("Disks and restarts", DiskExhibits.All),
        ("Watches", WatchExhibits.All),
        ("Progress", ProgressExhibits.All),
        ("Compaction", CompactionExhibits.All),
        ("Snapshots under watches", SnapshotExhibits.All),
        ("Leases", LeaseExhibits.All),
        ("Clients", ClientExhibits.All),
    ];

    /// <summary>All exhibits.</summary>
    public static IReadOnlyList<Exhibit> All { get; } = [.. Groups.SelectMany(group => group.Exhibits)];

    /// <summary>Finds an exhibit by key; null when there is none.</summary>
    public static Exhibit? Find(string key) =>
        All.FirstOrDefault(exhibit => string.Equals(exhibit.Key, key.TrimStart('#'), StringComparison.Ordinal));
}
