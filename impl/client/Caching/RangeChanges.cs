using Google.Protobuf;
using Vigil.Api;

namespace Vigil.Client.Caching;

/// <summary>Finds the changes that a cache reports to its handler.</summary>
internal static class RangeChanges
{
    /// <summary>Returns the events of a response, or the differences between the views before and after it.</summary>
    public static List<Event> Of(WatchResponse response, RangeView before, RangeView after) =>
        response.Snapshot is null ? WithPrevious(response.Events, before) : Differences(before, after);

    private static List<Event> WithPrevious(IEnumerable<Event> events, RangeView before)
    {
        var (changes, changed) = (new List<Event>(), new Dictionary<ByteString, KeyValue?>());
        foreach (var change in events)
        {
            var key = change.Kv.Key;
            var previous = changed.TryGetValue(key, out var pair) ? pair : before.Find(key);
            changed[key] = change.Type == Event.Types.EventType.Delete ? null : change.Kv;
            changes.Add(new Event { Type = change.Type, Kv = change.Kv, PrevKv = previous });
        }

        return changes;
    }

    /// <remarks>It compares whole pairs, because a store that was reset can reuse a revision.</remarks>
    private static List<Event> Differences(RangeView before, RangeView after)
    {
        var deletes = before.Kvs.Where(pair => after.Find(pair.Key) is null).Select(pair => new Event
        {
            Type = Event.Types.EventType.Delete,
            Kv = new KeyValue { Key = pair.Key, ModRevision = after.Revision },
            PrevKv = pair,
        });
        var puts = after.Kvs.Select(pair => new Event { Kv = pair, PrevKv = before.Find(pair.Key) });
        return [.. deletes, .. puts.Where(static put => !put.Kv.Equals(put.PrevKv))];
    }
}
