namespace Vigil.Sim.Harness.Mutation.Museum;

/// <summary>Bugs of client libraries.</summary>
internal static class ClientExhibits
{
    public static IReadOnlyList<Exhibit> All { get; } =
    [
        new("jetcd", "a transaction was applied twice", "RetryUnknownWrites")
        {
            Versions = "The Java client jetcd up to 0.8.3 (its issue 1444); the Go client's rule is #18424",
            Issues = [14890, 18424],
            Record = "Jepsen's tests found it; for two years it was taken for a server bug",
            Story =
            [
                "If the response to a call is lost, the call may or may not have been applied.",
                "The client retried such calls automatically, including transactions that are not idempotent.",
                "Both attempts were applied, but the user saw only one response.",
            ],
        },
        new("7795", "a watch resumed from the wrong revision", "ResumeFromNow")
        {
            Issues = [7795],
            Versions = "Go client 3.1; fixed by #7795",
            Story =
            [
                "When its stream breaks, a watch resumes on a new one from the revision after the last that it "
                    + "delivered.",
                "Each creation response replaced that revision with the current one, even on a resumption.",
                "Everything written in between was skipped.",
            ],
        },
        new("15248", "a watch that resumed after progress got an event twice", "ResumeAtProgress")
        {
            Issues = [15248, 15274, 15275],
            Versions = "Go client 3.4 and 3.5; fixed in 3.4.24 and 3.5.8",
            Story =
            [
                "A progress notification means that everything up to and including its revision was delivered.",
                "The client stored that revision as the next one to request, instead of the one after it.",
                "If the stream then broke, the last event was delivered again.",
            ],
        },
        new("resume", "a watch resumed with events that it had already delivered",
            "ResumeFromLastDelivered")
        {
            Issues = [4360],
            Versions = "A class of bugs; found in the review of the first Go client (#4360)",
            Story =
            [
                "A watch must resume from the revision after the last one that it delivered.",
                "If it resumes from the last revision itself, the events of that revision arrive again.",
                "A consumer that counts events counts them twice.",
            ],
        },
        new("renewals", "a lease renewal got the response to another one", "AnswerEveryRenewal")
        {
            Versions = "A class of bugs",
            Story =
            [
                "All renewals of a client share one stream, and each response names its lease.",
                "If one response completes all pending renewals, an expired lease seems to be renewed.",
                "Its owner continues to use a lock that another client now holds.",
            ],
        },
    ];
}
