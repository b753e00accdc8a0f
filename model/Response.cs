namespace Vigil.Model;

/// <summary>A response from the store. Every kind of response is defined in this file.</summary>
/// <remarks>Lists within responses are compared by reference, so <c>==</c> does not mean equal contents.</remarks>
/// <param name="Revision">
/// The revision in the response header: the write's own, or the store's current revision when the request was served.
/// Inside a transaction it is the store's revision as the transaction sees it; a recorder that has no header there
/// uses 0. 0 for a refusal.
/// </param>
internal abstract record Response(long Revision);

/// <summary>The response to a put.</summary>
/// <param name="Revision">The revision that the put created.</param>
/// <param name="PrevKv">The previous pair; null when it was not requested or the key did not exist.</param>
internal sealed record PutResponse(long Revision, KeyValue? PrevKv) : Response(Revision);

/// <summary>The response to a deletion.</summary>
/// <param name="Revision">The revision that the deletion created, or the current one when it deleted nothing.</param>
/// <param name="Deleted">The number of deleted keys.</param>
/// <param name="PrevKvs">The deleted pairs in key order if they were requested; otherwise empty.</param>
internal sealed record DeleteRangeResponse(long Revision, long Deleted, IReadOnlyList<KeyValue> PrevKvs)
    : Response(Revision);

/// <summary>The response to a range request.</summary>
/// <param name="Revision">The store's current revision, even when an older one was read.</param>
/// <param name="Kvs">The pairs, in the requested order.</param>
/// <param name="Count">The number of keys in the range, regardless of the limit and the filters.</param>
/// <param name="More">True when the limit omitted pairs.</param>
internal sealed record RangeResponse(long Revision, IReadOnlyList<KeyValue> Kvs, long Count, bool More)
    : Response(Revision);

/// <summary>The response to a transaction.</summary>
/// <param name="Revision">
/// The revision that the transaction created, or the current one when it changed nothing.
/// </param>
/// <param name="Succeeded">True when every compare held.</param>
/// <param name="Responses">One response for each operation of the branch that was executed.</param>
internal sealed record TxnResponse(long Revision, bool Succeeded, IReadOnlyList<Response> Responses)
    : Response(Revision);

/// <summary>The response to a compaction.</summary>
/// <param name="Revision">The store's current revision.</param>
internal sealed record CompactResponse(long Revision) : Response(Revision);

/// <summary>The response to a lease grant.</summary>
/// <param name="Revision">The store's current revision.</param>
/// <param name="Id">The lease ID.</param>
/// <param name="Seconds">The granted TTL in seconds.</param>
internal sealed record LeaseGrantResponse(long Revision, long Id, long Seconds) : Response(Revision);

/// <summary>The response to a lease revocation.</summary>
/// <param name="Revision">
/// The revision that deleted the lease's keys, or a later one; the current revision when it had no keys.
/// </param>
internal sealed record LeaseRevokeResponse(long Revision) : Response(Revision);

/// <summary>The response to a lease renewal.</summary>
/// <param name="Revision">The store's current revision.</param>
/// <param name="Seconds">The renewed TTL in seconds; 0 when the lease does not exist.</param>
internal sealed record LeaseKeepAliveResponse(long Revision, long Seconds) : Response(Revision);

/// <summary>The response to a request that was refused and changed nothing.</summary>
/// <param name="Error">The reason.</param>
internal sealed record RefusedResponse(ModelError Error) : Response(0);
