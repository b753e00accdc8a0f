using Vigil.Model;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using static Vigil.Sim.Harness.Violations;

namespace Vigil.Sim.ModelChecker;

/// <summary>A response or an error that a consumer gets.</summary>
/// <param name="Output">The response or the error.</param>
/// <param name="Consumer">The consumer before it.</param>
/// <param name="Run">The run of the members that has sent it.</param>
/// <param name="Position">The consumer's position after the resets before that run.</param>
internal readonly record struct Delivery(
    ClientOutput Output, ConsumerState Consumer, int Run, PositionChecker Position);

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

    /// <summary>Returns the state of a consumer after its action.</summary>
    public ConsumerState OnAction(ConsumerState consumer, ClientAction action) => action.Kind switch
    {
        ClientActionKind.Watch => Save(new ConsumerState(IsWatching: true, Next: (byte)action.Argument)),
        ClientActionKind.Pull => Save(consumer),
        ClientActionKind.RequestProgress => action.Argument == 1 ? consumer with { IsOwedProgress = true } : consumer,
        ClientActionKind.Crash =>
            consumer with { Next = consumer.Saved, Run = consumer.SavedRun, IsOwedProgress = false },
        ClientActionKind.Cancel => default,
        _ => throw new ArgumentOutOfRangeException(nameof(action)),
    };

    /// <summary>Finds the run of the members that has sent an output; null for the error of a reset.</summary>
    public int? FindRun(ClientOutput output) => output.Kind == ClientOutputKind.WasReset
        ? null
        : MemberActor.RunOf(messages[output.Argument] is Api.RangeResponse range
            ? range.Header
            : ((Api.WatchResponse)messages[output.Argument]).Header);

    /// <summary>Checks a delivery, and returns the consumer after it and the situations that it shows.</summary>
    /// <param name="delivery">The delivery.</param>
    /// <param name="store">The leader in the run that has sent it.</param>
    public (ConsumerState Consumer, Situations Situations) Check(Delivery delivery, ModelTimeline store)
    {
        var (output, consumer, run, position) = delivery;
        var (response, isReset) = (ResponseOf(output), output.Kind == ClientOutputKind.WasReset);
        Require(consumer.IsWatching, Law.InTime, "A watch delivers a response after it has ended.");
        var (checker, isFirstOfRun) = (CheckerOf(consumer, output.Target), run != consumer.Run);
        consumer.Run = (byte)run;
        if (isReset || (isFirstOfRun && response is WatchResponse.Snapshot && position.MayStartAgain))
        {
            position.CheckStartsAgain();
            Require(scope.Resync != isReset, Law.StateRebuilt, "A watch disregards its option Resync.");
            var next = response is WatchResponse.Snapshot snapshot ? checker.From(1).Replace(snapshot, store).Next : 0;
            return (isReset ? default : consumer with { Next = (byte)next }, Situations.LostHistory);
        }

        position.CheckContinues();
        var met = isFirstOfRun && consumer.Next > 0 ? Situations.KeptHistory : Situations.None;
        if (response is WatchResponse.Created)
        {
            Require(consumer.Next == 0 || scope.Crashes > 0, Law.AnsweredInOrder, "A watch is created twice.");
            return (consumer.Next > 0 ? consumer : Save(consumer with { Next = (byte)(response.Revision + 1) }), met);
        }

        var needsCreation = response is WatchResponse.Events or WatchResponse.Progress;
        Require(consumer.Next > 0 || !needsCreation, Law.AnsweredInOrder, "A watch responds before its creation.");
        consumer.Next = (byte)CheckNext(checker, response, store).Next;
        switch (response)
        {
            case WatchResponse.Compacted:
                Require(!scope.Resync, Law.StateRebuilt, "A watch with Resync fails instead of delivering a snapshot.");
                return (default, met | Situations.CompactionError);
            case WatchResponse.Progress:
                met |= response.WatchId == WatchResponse.NoWatchId ? Situations.Progress : Situations.Notification;
                return (consumer with { IsOwedProgress = false }, met);
            default:
                return (consumer, met | (response is WatchResponse.Snapshot ? Situations.Resync : Situations.Events));
        }
    }

    /// <summary>Checks that a consumer has received everything.</summary>
    public void CheckAtRest(int index, ConsumerState consumer, PositionChecker position, ModelTimeline store)
    {
        if (!consumer.IsWatching)
        {
            return;
        }

        position.CheckContinues();
        Require(consumer.Next > 0, Law.Convergence, "A watch is never created.");
        CheckerOf(consumer, index).Idle(store);
        if (consumer.IsOwedProgress)
        {
            throw Violated(
                Law.ProgressNotified, $"Consumer {index} never gets a response to its progress request.");
        }
    }

    /// <summary>Converts a response or an error to the model's type.</summary>
    public WatchResponse ResponseOf(ClientOutput output) => output.Kind == ClientOutputKind.WasReset
        ? new WatchResponse.Canceled(Revision: 0, "the store was reset")
        : _responses[output.Argument];

    /// <remarks>The state lacks the start revision, so a passed event isn't known to have been delivered.</remarks>
    private static WatchChecker CheckNext(WatchChecker checker, WatchResponse response, ModelTimeline store)
    {
        try
        {
            return checker.Check(response, store);
        }
        catch (WatchViolationException repeated) when (repeated is { Rule: WatchRule.Unique, Unexpected: { } change })
        {
            var passed = Of(Law.Unique, $"A watch delivered {change}, although it had already passed that change.");
            throw new StateViolationException(
                passed with { Guarantee = "A watch never delivers an event twice, or from before its start." });
        }
    }

    /// <summary>Without crashes, a saved position would only make equal states differ.</summary>
    private ConsumerState Save(ConsumerState consumer) =>
        scope.Crashes > 0 ? consumer with { Saved = consumer.Next, SavedRun = consumer.Run } : consumer;

    private WatchChecker CheckerOf(ConsumerState consumer, int index) => _checkers[index] with { Next = consumer.Next };
}
