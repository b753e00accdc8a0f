namespace Vigil.Sim.Harness.Mutation.Museum;

/// <summary>Data lost in a crash or changed by a restart.</summary>
internal static class DiskExhibits
{
    public static IReadOnlyList<Exhibit> All { get; } =
    [
        new("13766", "a member skipped entries after a crash under load", "SaveAhead")
        {
            Issues = [13766, 13908],
            Versions = "3.5.0 to 3.5.2; fixed in 3.5.3",
            Record = "needs about 1,000 requests per second; a user found it",
            Story =
            [
                "A member committed its applied index to disk separately from the data of those entries.",
                "A crash between the two commits left an index that was ahead of the data.",
                "After the restart the member skipped entries that it considered applied, and its data differed from "
                    + "then on.",
            ],
        },
        new("14370", "a single-member cluster lost an acknowledged write", "ApplyUnsynced")
        {
            Issues = [14370, 14398, 14424],
            Versions = "3.4 or earlier to 3.5.4; fixed in 3.4.21 and 3.5.5",
            Record = "within 20 s in 80 % of runs (etcd's change 14398), with a failpoint at that place",
            Story =
            [
                "With no other members to wait for, an entry is committed as soon as the leader has appended it.",
                "It was applied and acknowledged while the log was still being written.",
                "A crash at that moment lost an acknowledged write.",
            ],
        },
        new("14685", "a crash during a defragmentation left a member behind", "SaveWithoutNewest")
        {
            Issues = [14685, 14733],
            Versions = "3.5.0 to 3.5.5; fixed in 3.5.6",
            Record = "found by the robustness tests; their budget is 100 runs, with a failpoint",
            Story =
            [
                "A defragmentation rewrites the database, but did not include writes that were still buffered.",
                "It did include the index up to which entries had been applied.",
                "If the process crashed before the buffer was written, those writes were lost and not applied again.",
            ],
        },
        new("17780", "the revision decreased after a crash during a compaction", "RevisionFromKeys")
        {
            Issues = [17780, 17815, 17864],
            Versions = "3.4 or earlier; fixed in 3.4.32 and 3.5.14",
            Record = "found by the robustness tests; their budget is 200 runs, with a failpoint",
            Story =
            [
                "At startup, a member derived the current revision from the keys that it found.",
                "If the latest change was a delete, compaction had removed it together with its key.",
                "The revision was too low, and the next write reused one that had been taken before.",
            ],
        },
        new("20271", "a snapshot received during a defragmentation was overwritten",
            "KeepStoreAtInstall")
        {
            Issues = [20271, 20659],
            Versions = "3.4 or earlier; fixed in 3.4.38, 3.5.23 and 3.6.5",
            Record = "Antithesis found it, as a panic",
            Story =
            [
                "A defragmentation copies the database and then replaces it with the copy.",
                "If a leader's snapshot was applied in the meantime, the copy of the older state replaced it.",
                "The member continued as if it still had the snapshot's data.",
            ],
        },
        new("19179", "a delete at the compacted revision was missing after a restart",
            "SkipLeadingTombstone")
        {
            Issues = [19179, 19251],
            Versions = "3.4 or earlier; fixed in 3.4.36 and 3.5.18",
            Record = "\"5 minutes or few hours\" (etcd's change 19353); their budget is 200 runs, with a failpoint",
            Story =
            [
                "A compaction keeps a tombstone at the compacted revision, for watches that start there.",
                "When the index was rebuilt at startup, keys whose first remaining change is a tombstone were left "
                    + "out.",
                "A watch from the compacted revision never got the delete.",
            ],
        },
    ];
}
