namespace Vigil.Sim.Harness.Mutation.Museum;

/// <summary>Events that a watch lost, duplicated or got wrong.</summary>
internal static class WatchExhibits
{
    public static IReadOnlyList<Exhibit> All { get; } =
    [
        new("5224", "a delete of several keys was delivered as several deletes of the last key",
            "LastKeyOfRange")
        {
            Issues = [5224, 5228],
            Versions = "2.3's preview of v3; fixed in 3.0",
            Story =
            [
                "The events of a write are created in a loop over its changes.",
                "Each event stored the address of the loop variable.",
                "When the events were sent, all of them named the last key.",
            ],
        },
        new("17529", "a watch with a slow reader lost events", "DropWhenBlocked")
        {
            Issues = [17529],
            Versions = "3.4 or earlier; fixed in 3.4.31 and 3.5.13",
            Record = "a user found it; etcd's tests have a budget of 100 runs, with a failpoint",
            Story =
            [
                "A stream that shares its connection with large reads is starved, and its channel fills up.",
                "Events that did not fit were set aside to be sent later.",
                "When the watch moved back to the synced group, a batch was lost without a visible gap.",
            ],
        },
        new("20655", "a new watch missed concurrent writes", "RegisterWithoutHistory")
        {
            Issues = [20655, 20654],
            Versions = "Every version; see the issue",
            Record = "reproduced by hand (etcd's change 20654)",
            Story =
            [
                "A new watch that starts in the past is unsynced, and is served from history first.",
                "Watches created in quick succession were moved to the synced group too early.",
                "Writes between their start revision and that move were never delivered.",
            ],
        },
        new("20711", "a watch from revision -1 broke other watches", "TakeNegativeStart")
        {
            Issues = [20693, 20711],
            Versions = "Every version; fixed in 3.4.38, 3.5.24 and 3.6.6",
            Record = "found by a maintainer's own search",
            Story =
            [
                "A start revision below the compacted revision is refused, but that is -1 before the first compaction.",
                "So a watch from -1 was accepted, although no history starts there.",
                "Watches synced together with it got no events, and were considered up to date.",
            ],
        },
        new("14296", "a watch was silent after another one had been refused", "ForgetZeroAtRefusal")
        {
            Issues = [12385, 14296, 14562, 14563],
            Versions = "3.4 and 3.5; fixed in 3.4.22 and 3.5.6",
            Record = "a user found it",
            Story =
            [
                "A refused watch is reported as created and canceled at once, with the ID from the request.",
                "Without an ID in the request that was 0, which is also the first ID that the server assigns.",
                "The stream considered watch 0 canceled, and sent no more of its events.",
            ],
        },
        new("victim", "a delayed batch was sent twice", "RepeatBlocked")
        {
            Versions = "A class of bugs; related to #17529",
            Story =
            [
                "Events that do not fit into a watch's channel are set aside, with the revision from which the watch "
                    + "continues.",
                "If that is the last revision of the batch instead of the one after it, both include it.",
                "The watch gets that revision again when it has room.",
            ],
        },
        new("interval", "the search for the watches of a key missed one", "PruneByOwnEnd")
        {
            Versions = "A class of bugs; etcd's interval tree had others (#10877)",
            Story =
            [
                "Range watches are found in a tree whose nodes store the largest end of all ranges below them.",
                "If a node reports only its own end, the search stops too early.",
                "A longer range below it misses the event, but only while the two are in that order in the tree.",
            ],
        },
        new("created", "events arrived before the creation of their watch was reported",
            "EventsFirst")
        {
            Versions = "A class of bugs; etcd delays such events",
            Story =
            [
                "A client learns a watch's ID from the response that reports its creation.",
                "The first events can be ready before that response is sent.",
                "If they overtake it, the client can't know which watch they belong to.",
            ],
        },
        new("fragment", "the fragments of a large response were not marked as incomplete",
            "CutUnmarked")
        {
            Versions = "A class of bugs; etcd has fragments since 3.4",
            Story =
            [
                "A response that is too large is split into fragments if the client wants that.",
                "All fragments except the last are marked, so that the client can join them.",
                "Without the mark, a partial revision seems complete, and a client that resumes after it loses the "
                    + "rest.",
            ],
        },
        new("prev_kv", "a previous key-value pair was left out although it could be read",
            "ForgetPrevAtCompacted")
        {
            Versions = "A class of bugs, at the edge of what etcd documents",
            Story =
            [
                "The pair before a change is read at the preceding revision when the event is sent.",
                "It may be missing below the compacted revision, but can be read at that revision itself.",
                "An off-by-one comparison leaves it out there, and a cache that needs it is wrong.",
            ],
        },
    ];
}
