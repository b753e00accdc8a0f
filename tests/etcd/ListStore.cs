using Google.Protobuf;
using Vigil.Api;
using Vigil.Sim.Etcd;

namespace Vigil.Tests.Etcd;

/// <summary>A user's own store: a list of changes in memory. The checks always read and watch all keys.</summary>
/// <param name="bug">The name of a deliberate bug; empty for none.</param>
internal sealed class ListStore(string bug) : IEtcdAdapter
{
    private readonly List<KeyValue> _changes = [];
    private TaskCompletionSource _changed = new();
    private long _compacted;

    public AdapterFeatures Features { get; init; } =
        AdapterFeatures.FutureRevisions | AdapterFeatures.FreshWatches | AdapterFeatures.SpecialKeys;

    /// <summary>The difference between two successive revisions.</summary>
    public int Step { get; init; } = 1;

    /// <summary>The age of the revisions that each write compacts; 0 for none.</summary>
    public int KeptRevisions { get; init; }

    private long Revision => ((long)_changes.Count * Step) + 1;

    private ResponseHeader Header => new() { Revision = Revision };

    public async Task<PutResponse> PutAsync(PutRequest request)
    {
        var previous = Find(request.Key);
        Append(new KeyValue
        {
            Key = request.Key,
            Value = request.Value,
            CreateRevision = previous?.CreateRevision ?? Revision + Step,
            Version = previous?.Version + 1 ?? 1,
        });
        var header = Header;
        await Task.Yield();
        return new PutResponse { Header = bug == "late header" ? Header : header };
    }

    public Task<DeleteRangeResponse> DeleteAsync(DeleteRangeRequest request)
    {
        var exists = Find(request.Key) is not null;
        if (exists)
        {
            Append(new KeyValue { Key = request.Key });
        }

        return Task.FromResult(new DeleteRangeResponse { Header = Header, Deleted = exists ? 1 : 0 });
    }

    public Task<RangeResponse> RangeAsync(RangeRequest request)
    {
        var revision = request.Revision == 0 ? Revision : request.Revision;
        RejectIfFuture(bug == "future read" ? Revision : revision);
        var kvs = revision < _compacted ? throw EtcdErrors.Compacted.ToException() : LiveAt(revision);
        return Task.FromResult(new RangeResponse { Header = Header, Kvs = { kvs }, Count = kvs.Count });
    }

    public Task<CompactionResponse> CompactAsync(CompactionRequest request)
    {
        RejectIfFuture(request.Revision);
        _compacted = request.Revision <= _compacted ? throw EtcdErrors.Compacted.ToException() : request.Revision;
        return Task.FromResult(new CompactionResponse { Header = Header });
    }

    public async IAsyncEnumerable<WatchResponse> WatchAsync(WatchCreateRequest request)
    {
        for (var next = request.StartRevision; !IsCompacted(next); next++)
        {
            // Revision 1 has no change.
            next = Math.Max(2, next);
            while (next > Revision)
            {
                await _changed.Task;
            }

            next = LosesBacklog(next) ? Revision : next;
            var kv = _changes[(int)(next - 2) / Step];
            next = kv.ModRevision;
            var type = kv.Version == 0 ? Event.Types.EventType.Delete : Event.Types.EventType.Put;
            yield return new WatchResponse { Header = Header, Events = { new Event { Type = type, Kv = kv } } };
        }

        yield return new WatchResponse { Header = Header, CompactRevision = _compacted };
    }

    private bool LosesBacklog(long next) => bug switch
    {
        "no catch-up" => true,
        "2,000 events" => Revision - next > 2_000,
        "4 MiB" => _changes.Skip((int)next).Sum(kv => kv.Value.Length) > 4 << 20,
        _ => false,
    };

    private bool IsCompacted(long revision) => bug switch
    {
        "ignores compaction" => false,
        "early cancellation" => revision <= _compacted,
        _ => revision < _compacted,
    };

    private void RejectIfFuture(long revision)
    {
        if (revision > Revision)
        {
            throw EtcdErrors.FutureRev.ToException();
        }
    }

    private KeyValue? Find(ByteString key) => bug == "ignores case"
        ? LiveAt(Revision).Find(kv => System.Text.Ascii.EqualsIgnoreCase(kv.Key.Span, key.Span))
        : _changes.FindLast(kv => kv.Key == key) is { Version: > 0 } live ? live : null;

    private List<KeyValue> LiveAt(long revision) =>
    [
        .. _changes.Where(kv => kv.ModRevision <= revision).Reverse().DistinctBy(kv => kv.Key)
            .Where(kv => kv.Version > 0).OrderBy(kv => kv.Key.ToStringUtf8(), StringComparer.Ordinal),
    ];

    private void Append(KeyValue kv)
    {
        kv.ModRevision = Revision + Step;
        _changes.Add(kv);
        _compacted = KeptRevisions > 0 ? Math.Max(_compacted, Revision - KeptRevisions) : _compacted;
        (var changed, _changed) = (_changed, new TaskCompletionSource());
        changed.SetResult();
    }
}
