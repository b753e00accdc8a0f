namespace Vigil.Sim.Harness.Mutation.Museum;

/// <summary>Progress notifications that were premature or missing.</summary>
internal static class ProgressExhibits
{
    public static IReadOnlyList<Exhibit> All { get; } =
    [
        new("15220", "progress overtook events on its stream", "ProgressWhileBehind")
        {
            Issues = [15220, 15237, 15695],
            Versions = "3.4 or earlier; fixed in 3.4.25 and 3.5.8",
            Record = "a user found it; etcd's tests have a budget of 100 runs",
            Story =
            [
                "A client can request progress, which is a revision up to which it has received everything.",
                "The response did not go through the queue of events, and always contained the latest revision.",
                "A watch that was behind was told that it had everything before the events arrived.",
            ],
        },
        new("17507", "a progress request was not answered until an event arrived", "DeferUntilEvents")
        {
            Issues = [17507, 17557, 17566, 17567],
            Versions = "3.4.25 to 3.4.30, 3.5.8 to 3.5.12; fixed in 3.4.31 and 3.5.13",
            Record = "found by a developer who wanted to rely on it",
            Story =
            [
                "Since #15220 was fixed, progress waits while any watch on the stream is behind.",
                "The response was only sent together with the events that such a watch was missing.",
                "A watch from the past whose keys had not changed has no events to send, so its client waited forever.",
            ],
        },
        new("filter", "a watch with a filter got no progress notifications", "FilterHidesProgress")
        {
            Versions = "A class of bugs",
            Story =
            [
                "A watch that filters out deletes is idle when its keys are only deleted.",
                "If the server does not consider it idle, because its keys did change, it sends no progress "
                    + "notification.",
                "A client that relies on progress notifications then assumes that it is disconnected.",
            ],
        },
        new("20221-start", "a watch of a future revision got earlier events", "ForgetFutureStart")
        {
            Issues = [20221, 19487],
            Versions = "3.4 or earlier; fixed in 3.4.38, 3.5.22 and 3.6.2",
            Record = "reproduced \"after 15 minutes\" (etcd's change 21280); one variant only by Antithesis",
            Story =
            [
                "A watch may start at a future revision.",
                "That revision was replaced by the one after the latest.",
                "The watch got events that it had explicitly excluded.",
            ],
        },
    ];
}
