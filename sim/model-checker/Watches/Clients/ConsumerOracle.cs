using Vigil.Api;
using Vigil.Sim.Harness.Checks.History;
using Vigil.Sim.Harness.Checks.Oracle;
using Vigil.Sim.Harness.Clusters.Clients;
using static Vigil.Sim.Harness.ModelChecking.StateViolation;

namespace Vigil.Sim.Harness.ModelChecking.Watches.Clients;

/// <summary>Checks everything that a consumer receives against the reference model.</summary>
internal sealed class ConsumerOracle(ClientScope scope, MessageTable messages)
{
    /// <summary>The events of each message, in the model's types.</summary>
    private readonly Dictionary<int, WatchEvent[]> _events = [];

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
                consumer = consumer with { Next = consumer.Saved, IsOwedProgress = false };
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
        var check = CheckOf(consumer, output.Target, leader);
        if (output.Kind == ClientOutputKind.Compacted)
        {
            Require(!scope.Resync, Law.StateRebuilt, "A watch with Resync fails instead of delivering a snapshot.");
            check.CheckCompactionError(output.Argument);
            consumer = default;
            return Situations.CompactionError;
        }

        if (messages[output.Argument] is RangeResponse snapshot)
        {
            consumer.Next = (byte)CheckSnapshot(check, snapshot);
            return Situations.Resync;
        }

        var response = (WatchResponse)messages[output.Argument];
        if (response.Created)
        {
            OnCreated(ref consumer, response.Header.Revision);
            return Situations.None;
        }

        Require(consumer.Next > 0, Law.AnsweredInOrder, "A watch delivers a response before its creation.");
        if (response.IsProgressNotify)
        {
            consumer.Next = (byte)check.CheckProgress(response.Header.Revision);
            consumer.IsOwedProgress = false;
            return response.WatchId == Core.WatchResponse.NoWatchId ? Situations.Progress : Situations.Notification;
        }

        if (!_events.TryGetValue(output.Argument, out var events))
        {
            _events[output.Argument] = events = [.. response.Events.Select(ModelMapping.FromApi)];
        }

        consumer.Next = (byte)check.CheckEvents(events, response.Header.Revision);
        return Situations.Events;
    }

    /// <summary>Checks that a consumer has received everything.</summary>
    public void CheckAtRest(ConsumerState consumer, int index, MemberView leader)
    {
        if (!consumer.IsWatching)
        {
            return;
        }

        Require(consumer.Next > 0, Law.Convergence, "A watch is never created.");
        CheckOf(consumer, index, leader).CheckAtRest();
        if (consumer.IsOwedProgress)
        {
            throw new StateViolationException(
                Law.ProgressNotified, $"Consumer {index} never gets a response to its progress request.");
        }
    }

    private static long CheckSnapshot(DeliveryCheck check, RangeResponse snapshot)
    {
        var revision = snapshot.Header.Revision;
        check.CheckCompactionError(check.Compacted);
        Require(
            revision >= check.Next
            && revision <= check.History.Revision
            && ModelMapping.FromApi(snapshot).Kvs.SequenceEqual(check.History.Read(check.Watch.Range, revision)),
            Law.StateRebuilt,
            "The snapshot differs from the model.");
        return revision + 1;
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
    private void Save(ref ConsumerState consumer) => consumer.Saved = scope.Crashes > 0 ? consumer.Next : default;

    private DeliveryCheck CheckOf(ConsumerState consumer, int index, MemberView leader) =>
        new(scope.Consumers[index], consumer.Next, leader.History, leader.Compacted);
}
