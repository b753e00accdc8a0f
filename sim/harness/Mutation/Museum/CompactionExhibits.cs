namespace Vigil.Sim.Harness.Mutation.Museum;

/// <summary>Bugs of compaction.</summary>
internal static class CompactionExhibits
{
    public static IReadOnlyList<Exhibit> All { get; } =
    [
        new("17610", "a watch silently skipped compacted events", "PassLaggingWatcher")
        {
            Issues = [17555, 17610, 17612],
            Versions = "3.4 or earlier; fixed in 3.4.31 and 3.5.13",
            Story =
            [
                "A watch that is behind needs history, and is canceled when a compaction removes it.",
                "If the cancellation could not be sent immediately, it was never retried.",
                "The watch continued after the compacted revision, with a gap that nobody was told about.",
            ],
        },
        new("18089", "a delete at the compacted revision was not delivered", "DropTombstoneAtCompact")
        {
            Issues = [18089, 18274, 18475],
            Versions = "3.4 or earlier; fixed in 3.4.34 and 3.5.16",
            Record = "3 to 4 of 100 runs; 2 to 3 times as often with a compaction every 50 ms (etcd's change 19169)",
            Story =
            [
                "The oldest revision that can be watched is the compacted revision itself.",
                "If the latest change of a key at that revision was a delete, compaction removed the key and the "
                    + "delete with it.",
                "A watch that was behind, or that started there, never learned that the key was deleted.",
            ],
        },
        new("8311", "hashes differed during a compaction", "HashUnscrubbed")
        {
            Issues = [4914, 8311, 8314],
            Versions = "The main branch before 3.3; fixed before its release",
            Record = "one of etcd's tests found it",
            Story =
            [
                "Compacted data is removed in the background, by each member at its own pace.",
                "A hash computed during that time must ignore data that is still to be removed.",
                "With two compactions in progress some of it was included, and identical members had different hashes.",
            ],
        },
    ];
}
