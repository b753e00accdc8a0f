using Google.Protobuf;
using Vigil.Model;
using Vigil.Sim.Harness;

namespace Vigil.Sim.Suites;

/// <summary>The data that all fake servers of an execution share: the model, with a few keys.</summary>
internal sealed class FakeHistory
{
    /// <summary>The number of keys. Each is a single byte, starting with <c>a</c>.</summary>
    public const int Keys = 4;

    /// <summary>The store. A compaction affects only new watches, and removes no previous pair.</summary>
    public ModelStore Model { get; } = new();

    /// <summary>The newest revision; 1 before the first change, as in etcd.</summary>
    public long Revision => Model.Revision;

    /// <summary>Raised after each change, to notify watches.</summary>
    public event Action? Changed;

    /// <summary>Returns the key with a number.</summary>
    public static Blob KeyOf(int key) => Blob.Wrap([(byte)('a' + key)]);

    /// <summary>
    /// Changes keys at the next revision: creates those that don't exist, and updates or deletes the others.
    /// </summary>
    /// <param name="keys">The distinct numbers of the keys; at least one.</param>
    /// <param name="deletes">Whether to delete the existing ones.</param>
    public void Change(IEnumerable<int> keys, bool deletes)
    {
        Model.Apply(new TxnRequest { Success = [.. keys.Select(KeyOf).Select(Write)] });
        Changed?.Invoke();

        KvRequest Write(Blob key) => deletes && Model.State.Get(key) is not null
            ? new DeleteRangeRequest(KeyRange.Of(key))
            : new PutRequest(key, Blob.Utf8($"{Revision + 1}"));
    }

    /// <summary>Returns the events of a watch from one revision up to and including another.</summary>
    public IEnumerable<Api.Event> Read(Api.WatchCreateRequest watch, long from, long to) =>
        new WatchChecker(watch.ToModel()).From(from).Undelivered(Model)
            .TakeWhile(change => change.Revision <= to)
            .Select(static change => new Api.Event
            {
                Type = change.Type == ChangeType.Put ? Api.Event.Types.EventType.Put : Api.Event.Types.EventType.Delete,
                Kv = ToApi(change.Kv),
                PrevKv = change.PrevKv is { } previous ? ToApi(previous) : null,
            });

    /// <summary>Returns the pairs of a range at a revision, in key order.</summary>
    public IEnumerable<Api.KeyValue> Read(ByteString key, ByteString end, long revision) =>
        Model.PairsAt(new KeyRange(ModelMapping.FromApi(key), ModelMapping.FromApi(end)), revision).Select(ToApi);

    private static Api.KeyValue ToApi(KeyValue pair) => new()
    {
        Key = ModelMapping.ToApi(pair.Key),
        Value = ModelMapping.ToApi(pair.Value),
        CreateRevision = pair.CreateRevision,
        ModRevision = pair.ModRevision,
        Version = pair.Version,
    };
}
