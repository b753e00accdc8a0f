using System.Runtime.CompilerServices;
using Vigil.Core;
using Vigil.Seams;
using static Vigil.Embedded.RequestCheck;

namespace Vigil.Embedded;

/// <content>Reads, writes and transactions.</content>
public sealed partial class VigilStore
{
    /// <summary>Reads the value of a key as UTF-8 text.</summary>
    /// <returns>The value, or <see langword="null"/> if the key does not exist.</returns>
    /// <exception cref="System.Text.DecoderFallbackException">The value is not valid UTF-8.</exception>
    public Task<string?> GetStringAsync(Bytes key, CancellationToken cancellationToken = default)
    {
        var request = new RangeOp(KeyRange.Exact(ValidKey(key)));
        return CallerContext.SelectAsync(
            GetAsync(request, cancellationToken),
            static range => range.Kvs is [var kv] ? kv.Value.ToStringUtf8() : null);
    }

    /// <summary>Reads the keys in a range, in key order. A string selects a single key.</summary>
    public Task<RangeResult> GetAsync(KeyRange range, CancellationToken cancellationToken = default) =>
        GetAsync(Valid(new RangeOp(range), nameof(range)), cancellationToken);

    /// <summary>
    /// Reads the keys in a range, with options such as a limit, a sort order, filters or an earlier revision.
    /// </summary>
    /// <exception cref="StoreException">The revision was compacted or is in the future.</exception>
    public Task<RangeResult> GetAsync(RangeOp request, CancellationToken cancellationToken = default) =>
        RunAsync("get", Valid(request), static (to, op, token) => to.GetAsync(op, token), cancellationToken);

    /// <summary>Enumerates the keys in a range in key order, at the revision at which the enumeration begins.</summary>
    /// <remarks>
    /// The scan holds one page of keys in memory at a time. You can write to the store meanwhile. The retention of an
    /// embedded store waits for the scan, unless the store is full, or the scan is idle for an hour or 1 GiB of growth.
    /// </remarks>
    /// <exception cref="StoreException">The revision was compacted during the scan.</exception>
    public IAsyncEnumerable<KeyValue> ScanAsync(KeyRange range, CancellationToken cancellationToken = default) =>
        ScanAsync(Valid(new RangeOp(range), nameof(range)), cancellationToken);

    /// <summary>
    /// Enumerates the keys in a range at one revision, with options such as descending order, a limit or filters.
    /// </summary>
    /// <remarks>
    /// The scan holds one page of keys in memory at a time. You can write to the store meanwhile. The retention of an
    /// embedded store waits for the scan, unless the store is full, or the scan is idle for an hour or 1 GiB of growth.
    /// </remarks>
    /// <exception cref="ArgumentException">The request only counts, or does not sort by key.</exception>
    /// <exception cref="StoreException">The revision was compacted or is in the future.</exception>
    public IAsyncEnumerable<KeyValue> ScanAsync(RangeOp request, CancellationToken cancellationToken = default)
    {
        if (Valid(request) is not { SortTarget: SortTarget.Key, CountOnly: false })
        {
            throw new ArgumentException(
                "A scan enumerates pairs by key. To count or to use another SortTarget, call GetAsync.",
                nameof(request));
        }

        return new CallerStream<KeyValue>(token => RangeScan.ReadAsync(_backend, request, token), cancellationToken);
    }

    /// <summary>Enumerates the puts and deletes of a key, oldest first, up to the start of the enumeration.</summary>
    /// <remarks>
    /// After a compaction, the history begins with the version that the key had at the compacted revision, if any.
    /// Retention waits for the enumeration as it does for a scan.
    /// </remarks>
    /// <exception cref="StoreException">History was compacted during the enumeration.</exception>
    public IAsyncEnumerable<Event> GetHistoryAsync(Bytes key, CancellationToken cancellationToken = default)
    {
        ValidKey(key);
        return new CallerStream<Event>(token => KeyHistory.ReadAsync(_backend, key, token), cancellationToken);
    }

    /// <summary>Sets the value of a key. A string is stored as UTF-8.</summary>
    public Task<PutResult> PutAsync(Bytes key, Bytes value, CancellationToken cancellationToken = default) =>
        PutAsync(Valid(new PutOp(ValidKey(key), value), nameof(value)), cancellationToken);

    /// <summary>Sets the value of a key to a string, which is stored as UTF-8.</summary>
    public Task<PutResult> PutAsync(string key, string value, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(key);
        ArgumentNullException.ThrowIfNull(value);
        return PutAsync(Bytes.Utf8(key), Bytes.Utf8(value), cancellationToken);
    }

    /// <summary>Sets the value of a key to a copy of the specified bytes.</summary>
    [OverloadResolutionPriority(-1)] // An array converts to Bytes instead, which rejects null.
    public Task<PutResult> PutAsync(
        Bytes key, ReadOnlyMemory<byte> value, CancellationToken cancellationToken = default) =>
        PutAsync(key, Bytes.Copy(value.Span), cancellationToken);

    /// <summary>Sets the value of a binary key. The key and the value are copied.</summary>
    [OverloadResolutionPriority(-2)]
    public Task<PutResult> PutAsync(
        ReadOnlyMemory<byte> key, ReadOnlyMemory<byte> value, CancellationToken cancellationToken = default) =>
        PutAsync(Bytes.Copy(key.Span), value, cancellationToken);

    /// <summary>Sets the value of a key, with options such as a lease.</summary>
    /// <exception cref="StoreException">
    /// The lease does not exist. Or, <see cref="PutOp.IgnoreValue"/> or <see cref="PutOp.IgnoreLease"/> is set, but the
    /// key does not exist or the request also provides the ignored value or lease.
    /// </exception>
    public Task<PutResult> PutAsync(PutOp request, CancellationToken cancellationToken = default) =>
        RunAsync("put", Valid(request), static (to, op, token) => to.PutAsync(op, token), cancellationToken);

    /// <summary>Deletes the keys in a range at a single revision. A string selects a single key.</summary>
    public Task<DeleteRangeResult> DeleteAsync(KeyRange range, CancellationToken cancellationToken = default) =>
        DeleteAsync(Valid(new DeleteRangeOp(range), nameof(range)), cancellationToken);

    /// <summary>Deletes the keys in a range, and optionally returns the deleted key-value pairs.</summary>
    public Task<DeleteRangeResult> DeleteAsync(DeleteRangeOp request, CancellationToken cancellationToken = default) =>
        RunAsync("delete", Valid(request), static (to, op, token) => to.DeleteAsync(op, token), cancellationToken);

    /// <summary>Sets the value of a key only if the key has an expected value. The key keeps its lease.</summary>
    /// <param name="key">The key to set.</param>
    /// <param name="expectedValue">
    /// The value that the key must have, or <see langword="null"/> if the key must not exist.
    /// </param>
    /// <param name="value">The new value.</param>
    /// <param name="cancellationToken">A token that cancels the wait. The write may still take effect.</param>
    /// <returns><see langword="true"/> if the value was set; otherwise, <see langword="false"/>.</returns>
    public Task<bool> CompareAndSwapAsync(
        Bytes key, string? expectedValue, Bytes value, CancellationToken cancellationToken = default) =>
        CompareAndSwapAsync(
            key, expectedValue is null ? default(Bytes?) : Bytes.Utf8(expectedValue), value, cancellationToken);

    /// <inheritdoc cref="CompareAndSwapAsync(Bytes, string?, Bytes, CancellationToken)"/>
    [OverloadResolutionPriority(-1)]
    public Task<bool> CompareAndSwapAsync(
        Bytes key, Bytes? expectedValue, Bytes value, CancellationToken cancellationToken = default)
    {
        if (expectedValue is not { } expected)
        {
            return CompareAndSwapAsync(key, expectedModRevision: 0, value, cancellationToken);
        }

        var condition = Equality(key, CompareTarget.Value) with { Value = expected };
        return SwapAsync(condition, new PutOp(key, value) { IgnoreLease = true }, cancellationToken);
    }

    /// <summary>
    /// Sets the value of a key only if the key has not changed since you read it. The key keeps its lease.
    /// </summary>
    /// <param name="key">The key to set.</param>
    /// <param name="expectedModRevision">
    /// The <see cref="KeyValue.ModRevision"/> that the key must have, or 0 if the key must not exist.
    /// </param>
    /// <param name="value">The new value.</param>
    /// <param name="cancellationToken">A token that cancels the wait. The write may still take effect.</param>
    /// <returns><see langword="true"/> if the value was set; otherwise, <see langword="false"/>.</returns>
    public Task<bool> CompareAndSwapAsync(
        Bytes key, long expectedModRevision, Bytes value, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(expectedModRevision);
        var condition = Equality(key, CompareTarget.Mod) with { Number = expectedModRevision };
        return SwapAsync(condition, new PutOp(key, value) { IgnoreLease = expectedModRevision > 0 }, cancellationToken);
    }

    /// <summary>
    /// Runs a transaction, which evaluates comparisons and runs one of two lists of operations at a single revision.
    /// </summary>
    /// <returns>
    /// The result of the transaction. A false comparison is not an error, so check <see cref="TxnResult.Succeeded"/>.
    /// </returns>
    /// <exception cref="StoreException">
    /// The transaction has too many operations, could change the same key twice, or contains an operation that is
    /// rejected.
    /// </exception>
    /// <exception cref="ArgumentException">A comparison sets an operand that its target ignores.</exception>
    public Task<TxnResult> TxnAsync(TxnOp request, CancellationToken cancellationToken = default)
    {
        CommandArguments.Check(request);
        return RunAsync("txn", Valid(request), static (to, op, token) => to.TxnAsync(op, token), cancellationToken);
    }

    private static Compare Equality(Bytes key, CompareTarget target) =>
        new(KeyRange.Exact(ValidKey(key)), target, CompareResult.Equal);

    private Task<bool> SwapAsync(Compare condition, PutOp put, CancellationToken cancellationToken)
    {
        var request = Valid(new TxnOp([condition], [put], []), "value");
        return RunAsync("txn", request, static (to, op, token) => to.SwapAsync(op, token), cancellationToken);
    }
}
