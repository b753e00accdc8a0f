using Vigil.Core;
using Vigil.Replica;
using Vigil.Seams;

namespace Vigil.Server.Mapping;

/// <summary>Converts watch responses to their wire format.</summary>
internal static class WireEvents
{
    public static Api.WatchResponse ToWire(this Core.WatchResponse response, LocalMember member)
    {
        var wire = new Api.WatchResponse
        {
            Header = member.Header(response.Revision),
            WatchId = response.WatchId,
        };
        switch (response.Kind)
        {
            case WatchResponseKind.Created:
                wire.Created = true;
                break;
            case WatchResponseKind.Events:
                wire.Header.Epoch = response.EpochIn(member.Store);
                AddEvents(wire, response);
                break;
            case WatchResponseKind.Progress:
                break;
            case WatchResponseKind.Canceled:
                wire.Canceled = true;
                wire.CompactRevision = response.CompactRevision;
                wire.CancelReason = response.CancelReason ?? "";
                break;
            case WatchResponseKind.Refused:
                wire.Created = true;
                wire.Canceled = true;
                wire.CancelReason = response.CancelReason ?? "";
                break;
            default:
                throw Invariant.Unreachable("The response of the watch is of an unknown kind.");
        }

        return wire;
    }

    /// <summary>The epoch of the last event, after which the client would resume.</summary>
    public static long EpochIn(this Core.WatchResponse events, WatchableStore store) =>
        store.Timeline.EpochOf(events.Events.Span[^1].Kv.ModRevision);

    private static void AddEvents(Api.WatchResponse wire, Core.WatchResponse response)
    {
        wire.Events.Capacity = response.Events.Length;
        foreach (var change in response.Events.Span)
        {
            wire.Events.Add(new Api.Event
            {
                Type = (Api.Event.Types.EventType)change.Type,
                Kv = change.Kv.ToWire(),
                PrevKv = response.PrevKv ? change.PrevKv?.ToWire() : null,
            });
        }
    }
}
