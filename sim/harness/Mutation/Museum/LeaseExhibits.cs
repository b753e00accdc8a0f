namespace Vigil.Sim.Harness.Mutation.Museum;

/// <summary>Leases that ended too early or not at all.</summary>
internal static class LeaseExhibits
{
    public static IReadOnlyList<Exhibit> All { get; } =
    [
        new("15247", "an old leader revoked leases that had been renewed at the new one",
            "EndAsOldLeader")
        {
            Issues = [15247, 17425, 17465],
            Versions = "3.4 or earlier; fixed in 3.4.31 and 3.5.13",
            Story =
            [
                "A leader whose disk stalled did not notice that another leader had been elected.",
                "Clients renewed their leases at the new leader, but the old one considered them expired.",
                "Its request to revoke them reached the new leader, which applied it.",
            ],
        },
        new("promotion", "a new leader expired leases based on outdated TTLs", "ForgetPromotion")
        {
            Versions = "A class of bugs; etcd extends leases at each election",
            Story =
            [
                "Only the leader knows the remaining TTL of each lease.",
                "A new leader does not know it, and must restart each lease with its full TTL.",
                "If it uses the last TTLs that it knew, it expires leases that are still being renewed.",
            ],
        },
        new("20813", "a renewal succeeded although the lease was being revoked", "RenewWhatWasFound")
        {
            Issues = [20590, 20813],
            Versions = "3.4 or earlier; fixed in 3.4.38 (20813)",
            Record = "a failpoint in etcd's end-to-end tests reproduces it",
            Story =
            [
                "A renewal finds its lease, waits until the member is confirmed as leader, and then extends the lease.",
                "It did not check again whether the lease still existed.",
                "The client was told a full TTL for a lease that had been revoked and whose keys were deleted.",
            ],
        },
        new("revoke", "a revoked lease left a key behind", "KeepKeyOfRevoked")
        {
            Issues = [11369],
            Versions = "A class of bugs; reported as #11369",
            Story =
            [
                "When a lease ends, all of its keys are deleted in one write.",
                "If one key is missed, nothing will ever delete it.",
                "A lock whose owner has died then stays locked.",
            ],
        },
        new("9935", "a lease that could not be revoked was forgotten", "ForgetAtRebuild")
        {
            Issues = [9935, 10686, 10693],
            Versions = "Before 3.4; fixed by #10693",
            Story =
            [
                "The leader takes an expired lease from its queue and proposes to revoke it.",
                "If that proposal failed under load, the lease was no longer in any queue.",
                "Its keys remained forever, with a remaining TTL far below zero.",
            ],
        },
    ];
}
