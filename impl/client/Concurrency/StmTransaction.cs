using Google.Protobuf;
using Vigil.Api;

namespace Vigil.Client.Concurrency;

/// <summary>The reads and writes of a transaction of <see cref="Stm"/>, for use by its body. Not thread-safe.</summary>
public sealed class StmTransaction
{
    private readonly Session _session;
    private readonly CancellationToken _cancellationToken;
    private readonly OrderedDictionary<ByteString, ByteString?> _writes = [];
    private readonly Dictionary<ByteString, ByteString?> _reads = [];
    private readonly List<Compare> _unchanged = [];

    /// <summary>The revision of all reads; 0 before the first.</summary>
    private long _revision;

    internal StmTransaction(Session session, CancellationToken cancellationToken)
    {
        _session = session;
        _cancellationToken = cancellationToken;
    }

    /// <summary>
    /// Gets the value of a key: the one that this transaction wrote, otherwise the one at the transaction's revision.
    /// </summary>
    /// <returns>Null if the key does not exist.</returns>
    public Task<ByteString?> GetAsync(string key) => GetAsync(ByteString.CopyFromUtf8(key));

    /// <inheritdoc cref="GetAsync(string)"/>
    public async Task<ByteString?> GetAsync(ByteString key)
    {
        if (_writes.TryGetValue(key, out var value) || _reads.TryGetValue(key, out value))
        {
            return value;
        }

        return (await ReadAsync(new KeySelector(key, ByteString.Empty))) is [var found] ? found.Value : null;
    }

    /// <summary>
    /// Gets the keys of a range in key order, as of the transaction's revision; excludes the transaction's own
    /// writes.
    /// </summary>
    /// <remarks>
    /// A transaction that writes compares every key and every range that it read. Servers accept 127 such comparisons
    /// unless their <c>--max-txn-ops</c> is changed, and reject the commit if there are more.
    /// </remarks>
    public async Task<IReadOnlyList<KeyValue>> RangeAsync(KeySelector range)
    {
        var found = await ReadAsync(range);

        // Each key is compared separately; this comparison detects keys that are added to the range.
        _unchanged.Add(new Compare
        {
            Key = range.Key,
            RangeEnd = range.RangeEnd,
            Target = Compare.Types.CompareTarget.Mod,
            Result = Compare.Types.CompareResult.Less,
            ModRevision = _revision + 1,
        });
        return found;
    }

    /// <summary>Puts a key on commit; key and value are encoded as UTF-8.</summary>
    public void Put(string key, string value) => Put(ByteString.CopyFromUtf8(key), ByteString.CopyFromUtf8(value));

    /// <summary>Puts a key on commit.</summary>
    public void Put(ByteString key, ByteString value) => _writes[key] = value;

    /// <summary>Deletes a key on commit, if it exists.</summary>
    public void Delete(string key) => Delete(ByteString.CopyFromUtf8(key));

    /// <inheritdoc cref="Delete(string)"/>
    public void Delete(ByteString key) => _writes[key] = null;

    /// <returns>
    /// Null if there is nothing to write: all reads are from a single revision, and so are consistent.
    /// </returns>
    internal TxnRequest? ToRequest()
    {
        if (_writes.Count == 0)
        {
            return null;
        }

        var request = new TxnRequest();
        request.Compare.Add(_unchanged);

        request.Success.Add(_writes.Select(
            write => write.Value is { } value ? Keys.Put(write.Key, value, lease: 0) : Keys.Delete(write.Key)));
        return request;
    }

    private async Task<IReadOnlyList<KeyValue>> ReadAsync(KeySelector range)
    {
        var request = new RangeRequest { Key = range.Key, RangeEnd = range.RangeEnd, Revision = _revision };
        var found = await _session.Client.RetryForever.GetAsync(request, _cancellationToken);
        _revision = _revision > 0 ? _revision : found.Header.Revision;
        foreach (var kv in found.Kvs)
        {
            Note(kv.Key, kv.Value, kv.ModRevision);
        }

        if (range.RangeEnd.IsEmpty && found.Kvs.Count == 0)
        {
            Note(range.Key, value: null, modRevision: 0);
        }

        return found.Kvs;
    }

    private void Note(ByteString key, ByteString? value, long modRevision)
    {
        if (_reads.TryAdd(key, value))
        {
            _unchanged.Add(new Compare
            {
                Key = key,
                Target = Compare.Types.CompareTarget.Mod,
                ModRevision = modRevision,
            });
        }
    }
}
