using Google.Protobuf;
using Vigil.Api;

namespace Vigil.Client.Concurrency;

/// <summary>Provides the read and write operations for the body of an <see cref="Stm"/> transaction.</summary>
/// <remarks>This class is not thread-safe.</remarks>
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

    /// <summary>Gets the value of a key, including any change that this transaction has made to it.</summary>
    /// <remarks>
    /// If the transaction has not written the key, the method returns the value at the transaction's revision.
    /// </remarks>
    /// <returns>The value, or <see langword="null"/> if the key does not exist.</returns>
    public Task<ByteString?> GetAsync(string key) => GetAsync(StrictUtf8.Encode(key));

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
    /// Gets the key-value pairs of a range in key order, as of the transaction's revision. The result does not include
    /// the transaction's own writes.
    /// </summary>
    /// <remarks>
    /// When a transaction that writes is committed, it needs one comparison for each key and each range that it read.
    /// By default, a server accepts 127 such comparisons and rejects a commit that has more. The server's
    /// <c>--max-txn-ops</c> flag changes the limit.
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

    /// <summary>
    /// Sets the value of a key when the transaction commits. The key and the value are encoded as UTF-8.
    /// </summary>
    public void Put(string key, string value) => Put(StrictUtf8.Encode(key), StrictUtf8.Encode(value));

    /// <summary>Sets the value of a key when the transaction commits.</summary>
    public void Put(ByteString key, ByteString value) => _writes[key] = value;

    /// <summary>Deletes a key, if it exists, when the transaction commits.</summary>
    public void Delete(string key) => Delete(StrictUtf8.Encode(key));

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
