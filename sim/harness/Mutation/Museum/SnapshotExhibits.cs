namespace Vigil.Sim.Harness.Mutation.Museum;

/// <summary>Watches whose store is replaced by a snapshot from the leader.</summary>
internal static class SnapshotExhibits
{
    public static IReadOnlyList<Exhibit> All { get; } =
    [
        new("9281", "watches were silent after a snapshot", "LoseAtInstall")
        {
            Issues = [9086, 9281],
            Versions = "Up to 3.3; fixed in 3.1.12, 3.2.16 and 3.3.1",
            Story =
            [
                "When a member that is far behind gets a snapshot, all its watches become unsynced.",
                "They were added to the group of unsynced watches, but not to the index that is used to find them.",
                "They still existed, but were never served again.",
            ],
        },
        new("15271", "a watch went back in time after a partition", "RewindAtInstall")
        {
            Issues = [15271, 15515, 15520],
            Versions = "3.4 or earlier; fixed in 3.4.25 and 3.5.8",
            Record = "found by the robustness tests; their budget is 100 runs",
            Story =
            [
                "A synced watch gets events directly from each write, and its next revision was not updated.",
                "That had no effect until the member was partitioned and got a snapshot.",
                "The watch was then served from the old revision, and delivered events again from long before.",
            ],
        },
        new("20221", "a watch of a future revision lost its start after a snapshot",
            "ForgetFutureAtInstall")
        {
            Issues = [20221, 20281, 20291],
            Versions = "3.4 or earlier; fixed in 3.4.38, 3.5.22 and 3.6.2",
            Record = "reproduced \"after 15 minutes\" (etcd's change 21280); one variant only by Antithesis",
            Story =
            [
                "A snapshot marks all watches of the member as unsynced, including those of future revisions.",
                "The loop that serves unsynced watches assumes that they are behind, and moved this one to the latest "
                    + "revision.",
                "A watch that waited for a later revision got every event before it.",
            ],
        },
        new("11456", "a snapshot's compaction did not cancel watches", "PassAtInstall")
        {
            Issues = [11456],
            Versions = "A class of bugs; similar to #11456",
            Story =
            [
                "A member that is behind may serve a watch below a compaction that it does not know of yet.",
                "The snapshot that brings it up to date includes that compaction.",
                "A watch that still needs compacted events must be canceled, and must not continue after the gap.",
            ],
        },
        new("8411", "watches missed changes that arrived in a snapshot", "InstallUnderWatchers")
        {
            Issues = [8411, 8427, 8806],
            Versions = "Up to 3.2; fixed in 3.1.11 and 3.2.6",
            Record = "a user's tests with Kubernetes found it",
            Story =
            [
                "A snapshot contains changes that the member never applied one by one.",
                "A watch that stays in the synced group gets only the next write.",
                "The changes in between are missing, without an error.",
            ],
        },
    ];
}
