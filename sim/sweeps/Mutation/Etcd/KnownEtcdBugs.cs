namespace Vigil.Sim.Sweeps;

/// <summary>The deliberate bugs that reproduce a bug of etcd.</summary>
internal static class KnownEtcdBugs
{
    /// <summary>The groups in which they are listed.</summary>
    public static IReadOnlyList<string> Groups { get; } =
    [
        "Writes and reads", "Disks and restarts", "Watches", "Progress", "Compaction", "Snapshots under watches",
        "Leases", "Clients",
    ];

    /// <summary>All of them, group by group.</summary>
    public static IEnumerable<KnownBug> All => Groups.SelectMany(In);

    /// <summary>Those of one group.</summary>
    public static IEnumerable<KnownBug> In(string group) => DeliberateBugs.All.Select(static bug => bug.Etcd)
        .OfType<KnownBug>().Where(bug => bug.Group == group).OrderBy(static bug => bug.Place);
}
