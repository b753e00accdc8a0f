using System.Runtime.CompilerServices;
using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Vigil.Seams;

namespace Vigil.Client;

/// <content>Reads, writes, transactions and compaction.</content>
public sealed partial class VigilClient
{
    /// <summary>Sets the value of a key. The key and the value are encoded as UTF-8.</summary>
    public Task<PutResponse> PutAsync(string key, string value, CancellationToken cancellationToken = default) =>
        PutAsync(StrictUtf8.Encode(key), StrictUtf8.Encode(value), cancellationToken);

    /// <summary>Sets the value of a key.</summary>
    /// <param name="key">The key. It must not be empty.</param>
    /// <param name="value">
    /// The value. The client does not copy it, so don't modify it before the call completes.
    /// </param>
    /// <param name="cancellationToken">A token that cancels the call. The write might still be applied.</param>
    public Task<PutResponse> PutAsync(
        ReadOnlyMemory<byte> key,
        ReadOnlyMemory<byte> value,
        CancellationToken cancellationToken = default) =>
        PutAsync(UnsafeByteOperations.UnsafeWrap(key), UnsafeByteOperations.UnsafeWrap(value), cancellationToken);

    /// <summary>Sets the value of a key to a copy of an array. The key is encoded as UTF-8.</summary>
    [OverloadResolutionPriority(-1)]
    public Task<PutResponse> PutAsync(string key, byte[] value, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(value);
        return PutAsync(StrictUtf8.Encode(key), ByteString.CopyFrom(value), cancellationToken);
    }

    /// <summary>Sets the value of a key, such as a key from a response.</summary>
    [OverloadResolutionPriority(-1)]
    public Task<PutResponse> PutAsync(
        ByteString key, ByteString value, CancellationToken cancellationToken = default) =>
        PutAsync(new PutRequest { Key = key, Value = value }, cancellationToken);

    /// <summary>Sets the value of a key, using the options in the specified request.</summary>
    [OverloadResolutionPriority(1)] // Otherwise `(new() { ... }, default)` could be a key and a value.
    public Task<PutResponse> PutAsync(PutRequest request, CancellationToken cancellationToken = default) =>
        _requests.SendAsync(
            request,
            isRead: false,
            static (endpoint, put, options) => endpoint.Kv.PutAsync(put, options),
            cancellationToken);

    /// <summary>Sets the value of a key only if the key has an expected value. The key keeps its lease.</summary>
    /// <param name="key">The key to set. Like the values, the key is encoded as UTF-8.</param>
    /// <param name="expectedValue">
    /// The value that the key must have, or <see langword="null"/> if the key must not exist.
    /// </param>
    /// <param name="value">The new value.</param>
    /// <param name="cancellationToken">A token that cancels the call. The write might still be applied.</param>
    /// <returns><see langword="true"/> if the value was set; otherwise, <see langword="false"/>.</returns>
    public Task<bool> CompareAndSwapAsync(
        string key, string? expectedValue, string value, CancellationToken cancellationToken = default)
    {
        var expected = expectedValue is null ? null : StrictUtf8.Encode(expectedValue);
        var condition = expected is null
            ? new Compare { Target = Compare.Types.CompareTarget.Mod, ModRevision = 0 }
            : new Compare { Target = Compare.Types.CompareTarget.Value, Value = expected };
        condition.Key = StrictUtf8.Encode(key);
        var put = new PutRequest
        {
            Key = condition.Key,
            Value = StrictUtf8.Encode(value),
            IgnoreLease = expectedValue is not null,
        };
        var request = new TxnRequest { Compare = { condition }, Success = { new RequestOp { RequestPut = put } } };
        return CallerContext.SelectAsync(TxnAsync(request, cancellationToken), static response => response.Succeeded);
    }

    /// <summary>Reads the value of a key as UTF-8 text.</summary>
    /// <returns>The value, or <see langword="null"/> if the key does not exist.</returns>
    /// <exception cref="System.Text.DecoderFallbackException">The value is not valid UTF-8.</exception>
    public Task<string?> GetStringAsync(string key, CancellationToken cancellationToken = default) =>
        CallerContext.SelectAsync(
            GetAsync(key, cancellationToken),
            range => range.Kvs is [var kv] ? StrictUtf8.DecodeValue(key, kv.Value) : null);

    /// <summary>Reads a single key, such as a key from a response.</summary>
    [OverloadResolutionPriority(-1)]
    public Task<RangeResponse> GetAsync(ByteString key, CancellationToken cancellationToken = default) =>
        GetAsync(new RangeRequest { Key = key }, cancellationToken);

    /// <summary>Reads the current key-value pairs of a range, in key order.</summary>
    public Task<RangeResponse> GetAsync(KeySelector range, CancellationToken cancellationToken = default) =>
        GetAsync(new RangeRequest { Key = range.Key, RangeEnd = range.RangeEnd }, cancellationToken);

    /// <summary>Reads key-value pairs, using the options in the specified request.</summary>
    public Task<RangeResponse> GetAsync(RangeRequest request, CancellationToken cancellationToken = default) =>
        _requests.SendAsync(request, isRead: true, SendRange, cancellationToken);

    /// <summary>
    /// Reads a range as a stream of responses, so that neither the client nor the server holds the whole range in
    /// memory.
    /// </summary>
    /// <remarks>
    /// All responses show the same revision. Only the last response has a header and the count. This method requires
    /// Vigil or etcd 3.7.
    /// </remarks>
    /// <exception cref="RpcException">
    /// The server rejected the request, or the stream was interrupted. An interrupted stream has the status
    /// <see cref="StatusCode.Unavailable"/>. In that case, start the read again.
    /// </exception>
    public IAsyncEnumerable<RangeStreamResponse> GetStreamAsync(
        RangeRequest request, CancellationToken cancellationToken = default) =>
        _streams.StreamAsync(
            (endpoint, options) => endpoint.Kv.RangeStream(request, options),
            WatchStarts.MustPrecede(request),
            cancellationToken);

    /// <summary>Deletes the keys in a range.</summary>
    /// <remarks>If no key matches, the call succeeds and the store's revision does not change.</remarks>
    public Task<DeleteRangeResponse> DeleteAsync(KeySelector range, CancellationToken cancellationToken = default) =>
        DeleteAsync(new DeleteRangeRequest { Key = range.Key, RangeEnd = range.RangeEnd }, cancellationToken);

    /// <summary>Deletes a single key, such as a key from a response.</summary>
    [OverloadResolutionPriority(-1)]
    public Task<DeleteRangeResponse> DeleteAsync(ByteString key, CancellationToken cancellationToken = default) =>
        DeleteAsync(new DeleteRangeRequest { Key = key }, cancellationToken);

    /// <summary>Deletes keys, using the options in the specified request.</summary>
    public Task<DeleteRangeResponse> DeleteAsync(
        DeleteRangeRequest request, CancellationToken cancellationToken = default) =>
        _requests.SendAsync(
            request,
            isRead: false,
            static (endpoint, delete, options) => endpoint.Kv.DeleteRangeAsync(delete, options),
            cancellationToken);

    /// <summary>
    /// Runs a transaction, which atomically evaluates its comparisons and then runs either its success operations or
    /// its failure operations.
    /// </summary>
    /// <remarks>
    /// A transaction without operations is linearizable, also on etcd. A transaction without writes is retried like a
    /// read.
    /// </remarks>
    public Task<TxnResponse> TxnAsync(TxnRequest request, CancellationToken cancellationToken = default) =>
        _requests.TxnAsync(request, cancellationToken);

    /// <summary>
    /// Discards the history before <paramref name="revision"/>. Earlier revisions can't be read or watched afterward.
    /// </summary>
    public Task<CompactionResponse> CompactAsync(long revision, CancellationToken cancellationToken = default) =>
        CompactAsync(new CompactionRequest { Revision = revision }, cancellationToken);

    /// <summary>Discards old history, using the options in the specified request.</summary>
    public Task<CompactionResponse> CompactAsync(
        CompactionRequest request, CancellationToken cancellationToken = default) =>
        _requests.SendAsync(
            request,
            isRead: false,
            static (endpoint, compact, options) => endpoint.Kv.CompactAsync(compact, options),
            cancellationToken);
}
