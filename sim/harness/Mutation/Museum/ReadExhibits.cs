namespace Vigil.Sim.Harness.Mutation.Museum;

/// <summary>Incorrect reads and writes.</summary>
internal static class ReadExhibits
{
    public static IReadOnlyList<Exhibit> All { get; } =
    [
        new("741", "a replaced leader answered reads", "ReadWithoutIndex")
        {
            Issues = [741],
            Versions = "0.3 and 0.4; since then reads can go through a majority, and in version 3 they do by default",
            Story =
            [
                "A member answered reads from its own applied state.",
                "It did not confirm that it was still the leader, or that it had all writes acknowledged by others.",
                "Jepsen's first test of etcd wrote one value after another and then read the first one, within 20 s.",
            ],
        },
        new("18667", "a transaction that read a compacted revision was partly applied",
            "CheckRevisionLate")
        {
            Issues = [18667, 18799],
            Versions = "3.4 or earlier; fixed in part in 3.5.17 (18799), and in 3.7.0 (21432)",
            Record = "not reproduced by the robustness tests; a user found it",
            Story =
            [
                "A transaction wrote, and then read at a revision that had just been compacted.",
                "The read failed after the preceding writes had already been applied.",
                "Members compact at their own pace, so the same transaction succeeded on some of them.",
            ],
        },
        new("20418", "a leader that had been paused answered stale reads", "ReadByLease")
        {
            Issues = [20418, 21399, 21423],
            Versions = "From 3.4.20 and 3.5.0; fixed in 3.4.42, 3.5.28 and 3.6.9",
            Record = "only Antithesis found it",
            Story =
            [
                "The leader's process was paused for longer than an election takes, and the others elected a new "
                    + "leader.",
                "When it resumed, it still considered itself the leader and confirmed a pending read.",
                "The read missed writes that the new leader had acknowledged in the meantime.",
            ],
        },
        new("21385", "an unconfirmed read was served when the leader changed", "ServeAtLeaderLoss")
        {
            Issues = [21375, 21385],
            Versions = "Every version; fixed in 3.4.42, 3.5.28 and 3.6.9",
            Record = "only Antithesis found it",
            Story =
            [
                "A read waits for its read index, and is aborted when the leader changes.",
                "When both happened at once, one was chosen at random, and an index from the former leader could win.",
                "The read was served as if its index had been confirmed.",
            ],
        },
        new("17247", "a transaction's events were delivered again with those of the next one",
            "ReuseEventList")
        {
            Issues = [17247],
            Versions = "The main branch before 3.6.0; never released",
            Record = "etcd's tests found it in CI, before a release",
            Story =
            [
                "To save an allocation, the transaction object was reused, including its list of changes.",
                "The list was not cleared before the next transaction.",
                "Watchers got the changes of the previous transaction again.",
            ],
        },
    ];
}
