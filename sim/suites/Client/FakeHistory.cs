using Google.Protobuf;
using Vigil.Api;

namespace Vigil.Sim.Harness.Suites.Client;

/// <summary>The data that all fake servers of an execution share: a few keys with their complete history.</summary>
internal sealed class FakeHistory
{
    /// <summary>The number of keys. Each is a single byte, starting with <c>a</c>.</summary>
    public const int Keys = 4;

    private readonly List<Event> _changes = [];
    private readonly KeyValue?[] _present = new KeyValue?[Keys];

    /// <summary>The newest revision; 1 before the first change, as in etcd.</summary>
    public long Revision { get; private set; } = 1;

    /// <summary>The compacted revision, below which no watch can start; 0 for none.</summary>
    public long Compacted { get; private set; }

    /// <summary>Raised after each change, to notify watches.</summary>
    public event Action? Changed;

    /// <summary>Returns the key with a number.</summary>
    public static ByteString KeyOf(int key) => ByteString.CopyFrom((byte)('a' + key));

    /// <summary>
    /// Changes keys at the next revision: creates those that don't exist, and updates or deletes the others.
    /// </summary>
    /// <param name="keys">The distinct numbers of the keys.</param>
    /// <param name="deletes">Whether to delete the existing ones.</param>
    public void Change(IEnumerable<int> keys, bool deletes)
    {
        Revision++;
        foreach (var key in keys)
        {
            var before = _present[key];
            var isDelete = deletes && before is not null;
            var now = new KeyValue { Key = KeyOf(key), ModRevision = Revision };
            if (!isDelete)
            {
                now.CreateRevision = before?.CreateRevision ?? Revision;
                now.Version = (before?.Version ?? 0) + 1;
                now.Value = ByteString.CopyFromUtf8($"{Revision}");
            }

            _changes.Add(new Event
            {
                Type = isDelete ? Event.Types.EventType.Delete : Event.Types.EventType.Put,
                Kv = now,
                PrevKv = before,
            });
            _present[key] = isDelete ? null : now;
        }

        Changed?.Invoke();
    }

    /// <summary>Returns the events that a watch should deliver, in order.</summary>
    /// <param name="watch">The watch's request, whose start revision is ignored.</param>
    /// <param name="from">The first revision, inclusive.</param>
    /// <param name="to">The last revision, inclusive.</param>
    public IEnumerable<Event> Read(WatchCreateRequest watch, long from, long to = long.MaxValue)
    {
        var noPut = watch.Filters.Contains(WatchCreateRequest.Types.FilterType.Noput);
        var noDelete = watch.Filters.Contains(WatchCreateRequest.Types.FilterType.Nodelete);
        return _changes
            .Where(change => change.Kv.ModRevision >= from && change.Kv.ModRevision <= to)
            .Where(change => IsIn(watch.Key, watch.RangeEnd, change.Kv.Key))
            .Where(change => change.Type == Event.Types.EventType.Put ? !noPut : !noDelete)
            .Select(change => watch.PrevKv ? change.Clone() : new Event { Type = change.Type, Kv = change.Kv.Clone() });
    }

    /// <summary>Returns the pairs of a range at a revision, in key order.</summary>
    public IEnumerable<KeyValue> Read(ByteString key, ByteString end, long revision) => _changes
        .Where(change => change.Kv.ModRevision <= revision && IsIn(key, end, change.Kv.Key))
        .GroupBy(change => change.Kv.Key[0], (_, changes) => changes.Last())
        .Where(last => last.Type == Event.Types.EventType.Put)
        .Select(last => last.Kv)
        .OrderBy(pair => pair.Key[0]);

    /// <summary>Compacts the history, which affects new watches.</summary>
    public void Compact(long revision) => Compacted = Math.Max(Compacted, revision);

    /// <remarks>Keys and range ends are single bytes; as in etcd, an end of 0 means no upper bound.</remarks>
    private static bool IsIn(ByteString first, ByteString end, ByteString key) =>
        end.IsEmpty ? key == first : key[0] >= first[0] && (end[0] == 0 || key[0] < end[0]);
}
