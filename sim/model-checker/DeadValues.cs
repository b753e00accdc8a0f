using System.Reflection;
using Vigil.Api;
using Vigil.Client;
using Vigil.Client.Merging;
using Vigil.Sim.Engine;

namespace Vigil.Sim.ModelChecker;

/// <summary>The parts of the client's fields that no code reads again. The state hash leaves them out.</summary>
/// <remarks>
/// These rules only save time, because the client has finitely many states without them. Tests audit them without a
/// limit, and check that they change no counterexample of a seeded bug.
/// </remarks>
internal static class DeadValues
{
    /// <summary>The field in which an async iterator keeps the item that it has yielded.</summary>
    private const string Current = "<>2__current";

    private static readonly Type Feed = IteratorOf(typeof(ConsumerFeed), nameof(ConsumerFeed.ReadAllAsync));
    private static readonly FieldInfo FeedCurrent = FieldOf(Feed, Current);
    private static readonly FieldInfo DeliveriesLeft = FieldOf(Feed, "<left>");

    /// <summary>Each field, with a function of its owner that returns the part that can still be read.</summary>
    private static readonly (Type Owner, string Field, Func<object, object?> LivePart)[] All =
    [
        // It is read only after a timeout, and no scope has timeouts.
        Rule<StreamProgress>(nameof(StreamProgress.HasEvents), static _ => null),

        // Once the watch is created, its start is compared only with revisions above the member's. The periodic check
        // compares it with the next revision too, so this rule doesn't hold with that check.
        Rule<WatchOnStream>(nameof(WatchOnStream.Request), static watch =>
            watch is { IsConfirmed: true, Id: not null } or { End: not WatchOnStreamEnd.None }
            && !watch.Stream.Progress.IsInFuture(watch)
                ? new WatchCreateRequest(watch.Request) { StartRevision = 0 }
                : watch.Request),

        // The step that creates the options copies their origin. Only a subscription reads a part of it later.
        Rule<ClientWatchOptions>(nameof(ClientWatchOptions.Origin), static options => options.Origin.QuietFrom),

        // With an epoch, StoreMark takes only the cluster ID and the epoch from a header.
        Rule<Subscription>(nameof(Subscription.Header), static subscription =>
            subscription.Header is { Epoch: not 0 } header ? (header.ClusterId, header.Epoch) : subscription.Header),

        // A response is read in the step that yields it. Only one that answers several requests is read again.
        (Feed, Current, static feed => DeliveriesLeft.GetValue(feed) is > 1 ? FeedCurrent.GetValue(feed) : null),
        (IteratorOf(typeof(ResumingWatch), nameof(ResumingWatch.ReadAllAsync)), Current, static _ => null),
        (IteratorOf(typeof(MergedWatcher), nameof(MergedWatcher.ReadAllAsync)), Current, static _ => null),
        (IteratorOf(typeof(MergedWatcher), "ReadSharedAsync"), Current, static _ => null),
        (IteratorOf(typeof(MergedWatcher), "ReadOwnAsync"), Current, static _ => null),
    ];

    /// <summary>The rules of the state hash for the client.</summary>
    public static HashRules Rules { get; } = RulesOf(All);

    /// <summary>The rules for a client that checks its streams periodically.</summary>
    public static HashRules RulesWithChecks { get; } =
        RulesOf(Array.FindAll(All, static rule => rule.Owner != typeof(WatchOnStream)));

    private static HashRules RulesOf((Type Owner, string Field, Func<object, object?> LivePart)[] dead) =>
        new(IgnoredFields.Rules)
        {
            IgnoredFields = [.. dead.Select(static rule => ((Type?)rule.Owner, (string[])[rule.Field]))],
            Additions =
            [
                type => Array.Find(dead, rule => rule.Owner == type).LivePart is { } livePart
                    ? (hasher, owner) => hasher.AddObject(livePart(owner))
                    : null,
            ],
        };

    private static (Type, string, Func<object, object?>) Rule<T>(string field, Func<T, object?> livePart) =>
        (typeof(T), field, owner => livePart((T)owner));

    private static Type IteratorOf(Type owner, string method) => owner.GetNestedTypes(BindingFlags.NonPublic)
        .Single(type => type.Name.StartsWith($"<{method}>d__", StringComparison.Ordinal));

    private static FieldInfo FieldOf(Type type, string prefix) =>
        type.GetFields(HashRules.Declared).Single(field => field.Name.StartsWith(prefix, StringComparison.Ordinal));
}
