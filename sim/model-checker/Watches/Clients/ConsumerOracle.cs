using Vigil.Model;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using static Vigil.Sim.Harness.Violations;

namespace Vigil.Sim.ModelChecker;

/// <summary>Checks everything that a consumer receives against the reference model.</summary>
internal sealed class ConsumerOracle(ClientScope scope, MessageTable messages)
{
    /// <summary>Each message in the model's types.</summary>
    private readonly Memo<int, WatchResponse> _responses = new(number => messages[number] is Api.RangeResponse range
        ? new WatchResponse.Snapshot(range.Header.Revision, ModelMapping.FromApi(range).Kvs)
        : ((Api.WatchResponse)messages[number]).ToModel());

    /// <summary>The checker of each consumer. The state of the search has only its position.</summary>
    private readonly WatchChecker[] _checkers = Array.ConvertAll(
        scope.Consumers, shape => new WatchChecker(shape with { StartRevision = 1, Resync = scope.Resync }));

    /// <summary>Records an action of a consumer.</summary>
    public void OnAction(ref ConsumerState consumer, ClientAction action, MemberView leader)
    {
        switch (action.Kind)
        {
            case ClientActionKind.Watch:
                consumer = new ConsumerState { IsWatching = true, Next = (byte)action.Argument };
                Save(ref consumer);
                break;
            case ClientActionKind.Pull:
                Save(ref consumer);
                break;
            case ClientActionKind.RequestProgress:
                // A watch that waits for a future revision gets no response.
                consumer.IsOwedProgress |= consumer.Next <= leader.History.Revision + 1;
                break;
            case ClientActionKind.Crash:
                consumer = consumer with { Next = consumer.Saved, Run = consumer.SavedRun, IsOwedProgress = false };
                break;
            case ClientActionKind.Cancel:
                consumer = default;
                break;
            default:
                throw new ArgumentOutOfRangeException(nameof(action));
        }
    }

    /// <summary>Checks a response or an error, and returns the situation that it shows.</summary>
    public Situations Check(ref ConsumerState consumer, ClientOutput output, MemberView leader)
    {
        Require(consumer.IsWatching, Law.InTime, "A watch delivers a response after it has ended.");
        Require(output.Kind != ClientOutputKind.WasReset, Law.Resumable, "A watch reports a false reset.");
        var response = ResponseOf(output);
        if (response is WatchResponse.Created)
        {
            OnCreated(ref consumer, response.Revision);
            return Situations.None;
        }

        var needsCreation = response is WatchResponse.Events or WatchResponse.Progress;
        Require(consumer.Next > 0 || !needsCreation, Law.AnsweredInOrder, "A watch responds before its creation.");
        consumer.Next = (byte)CheckNext(CheckerOf(consumer, output.Target), response, leader).Next;
        switch (response)
        {
            case WatchResponse.Compacted:
                Require(!scope.Resync, Law.StateRebuilt, "A watch with Resync fails instead of delivering a snapshot.");
                consumer = default;
                return Situations.CompactionError;
            case WatchResponse.Progress:
                consumer.IsOwedProgress = false;
                return response.WatchId == WatchResponse.NoWatchId ? Situations.Progress : Situations.Notification;
            default:
                return response is WatchResponse.Snapshot ? Situations.Resync : Situations.Events;
        }
    }

    /// <summary>Finds the run of the member that has sent a response; null for an error.</summary>
    public int? FindRun(ClientOutput output) => output.Kind != ClientOutputKind.Received
        ? null
        : MemberActor.RunOf(messages[output.Argument] is Api.RangeResponse range
            ? range.Header
            : ((Api.WatchResponse)messages[output.Argument]).Header);

    /// <summary>Checks the first output that a consumer gets from a later run of the member.</summary>
    /// <param name="consumer">The consumer.</param>
    /// <param name="output">The response or the error.</param>
    /// <param name="member">The member in that run.</param>
    /// <param name="run">The number of the run.</param>
    /// <param name="isLost">Whether the run lacks a revision that the consumer has passed.</param>
    public Situations CheckAfterReset(
        ref ConsumerState consumer, ClientOutput output, MemberView member, int run, bool isLost)
    {
        var snapshot = output.Kind == ClientOutputKind.WasReset ? null : ResponseOf(output) as WatchResponse.Snapshot;
        if (snapshot is null && output.Kind != ClientOutputKind.WasReset)
        {
            Require(!isLost, Law.Reliable, "A watch continues in a history that lacks its position.");
            var kept = consumer.Next > 0 ? Situations.KeptHistory : Situations.None;
            consumer.Run = (byte)run;
            return kept | Check(ref consumer, output, member);
        }

        // An empty store has no epoch, so only its cluster ID is known.
        Require(isLost || consumer.Next == 2, Law.Resumable, "A watch starts again, but nothing was lost.");
        Require(scope.Resync == (snapshot is not null), Law.StateRebuilt, "A watch disregards its option Resync.");
        if (snapshot is not null)
        {
            var pairs = member.Store.PairsAt(scope.Consumers[output.Target].Range, snapshot.Revision);
            Require(pairs.SequenceEqual(snapshot.Pairs), Law.StateRebuilt, "A snapshot has other keys than the store.");
        }

        consumer = snapshot is null ? default : consumer with { Next = (byte)(snapshot.Revision + 1), Run = (byte)run };
        return Situations.LostHistory;
    }

    /// <summary>Checks that a consumer has received everything.</summary>
    public void CheckAtRest(ConsumerState consumer, int index, MemberView leader)
    {
        if (!consumer.IsWatching)
        {
            return;
        }

        Require(consumer.Next > 0, Law.Convergence, "A watch is never created.");
        CheckerOf(consumer, index).Idle(leader.Store);
        if (consumer.IsOwedProgress)
        {
            throw Violated(
                Law.ProgressNotified, $"Consumer {index} never gets a response to its progress request.");
        }
    }

    /// <summary>Converts a response or the compaction error to the model's type.</summary>
    public WatchResponse ResponseOf(ClientOutput output) => output.Kind == ClientOutputKind.Compacted
        ? new WatchResponse.Compacted(output.Argument)
        : _responses[output.Argument];

    /// <remarks>The state lacks the start revision, so a passed event isn't known to have been delivered.</remarks>
    private static WatchChecker CheckNext(WatchChecker checker, WatchResponse response, MemberView leader)
    {
        try
        {
            return checker.Check(response, leader.Store);
        }
        catch (WatchViolationException repeated) when (repeated is { Rule: WatchRule.Unique, Unexpected: { } change })
        {
            throw Violated(Law.Unique, $"A watch delivered {change}, although it had already passed that change.");
        }
    }

    private void OnCreated(ref ConsumerState consumer, long revision)
    {
        Require(consumer.Next == 0 || scope.Crashes > 0, Law.AnsweredInOrder, "A watch is created twice.");
        if (consumer.Next == 0)
        {
            consumer.Next = (byte)(revision + 1);
            Save(ref consumer);
        }
    }

    /// <summary>Without crashes, a saved position would only make equal states differ.</summary>
    private void Save(ref ConsumerState consumer) =>
        (consumer.Saved, consumer.SavedRun) = scope.Crashes > 0 ? (consumer.Next, consumer.Run) : default;

    private WatchChecker CheckerOf(ConsumerState consumer, int index) => _checkers[index] with { Next = consumer.Next };
}
