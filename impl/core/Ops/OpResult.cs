using System.Text.Json.Serialization;

namespace Vigil.Core;

/// <summary>Represents the result of an <see cref="Op"/>.</summary>
/// <param name="Revision">
/// The revision that the operation created, or the store's revision at that time if the operation changed nothing.
/// </param>
[JsonConverter(typeof(OpJsonConverter<OpResult>))]
public abstract record OpResult(long Revision);

/// <summary>Represents the result of a put.</summary>
/// <param name="Revision">The revision that the put created.</param>
/// <param name="PrevKv">
/// The previous key-value pair, or <see langword="null"/> if it was not requested or the key did not exist.
/// </param>
public sealed record PutResult(long Revision, KeyValue? PrevKv) : OpResult(Revision);

/// <summary>Represents the result of a delete.</summary>
/// <param name="Revision">The revision that the delete created, or the store's revision if no key was deleted.</param>
/// <param name="Deleted">The number of deleted keys.</param>
/// <param name="PrevKvs">The deleted key-value pairs in key order, or an empty list if they were not requested.</param>
public sealed record DeleteRangeResult(long Revision, long Deleted, IReadOnlyList<KeyValue> PrevKvs)
    : OpResult(Revision);

/// <summary>Represents the result of a range request.</summary>
/// <param name="Revision">The store's revision, even if the request read an earlier revision.</param>
/// <param name="Kvs">The key-value pairs, in the requested order.</param>
/// <param name="Count">The number of keys in the range, regardless of the limit and the filters.</param>
/// <param name="More"><see langword="true"/> if the limit excluded keys from the result.</param>
public sealed record RangeResult(long Revision, IReadOnlyList<KeyValue> Kvs, long Count, bool More)
    : OpResult(Revision);

/// <summary>Represents the result of a transaction.</summary>
/// <param name="Revision">
/// The revision that the transaction created, or the store's revision if the transaction changed nothing.
/// </param>
/// <param name="Succeeded"><see langword="true"/> if all comparisons were true.</param>
/// <param name="Responses">The result of each operation that ran, in order.</param>
public sealed record TxnResult(long Revision, bool Succeeded, IReadOnlyList<OpResult> Responses) : OpResult(Revision);

/// <summary>Represents the result of a compaction.</summary>
/// <param name="Revision">The store's revision.</param>
public sealed record CompactResult(long Revision) : OpResult(Revision);

/// <summary>Represents the result of hashing the store's history.</summary>
/// <param name="Revision">The store's revision.</param>
/// <param name="Hash">
/// The hash. Stores with the same history, <paramref name="CompactRevision"/> and <paramref name="HashRevision"/> have
/// the same hash.
/// </param>
/// <param name="CompactRevision">
/// The revision at which history was compacted, or 0 if history was never compacted.
/// </param>
/// <param name="HashRevision">The last revision that the hash includes.</param>
public sealed record HashResult(long Revision, uint Hash, long CompactRevision, long HashRevision) : OpResult(Revision);
