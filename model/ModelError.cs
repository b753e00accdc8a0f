namespace Vigil.Model;

/// <summary>The reason why a request was refused. A refused request changes nothing.</summary>
internal enum ModelError
{
    /// <summary>A key is empty.</summary>
    EmptyKey,

    /// <summary>
    /// A put with <see cref="PutRequest.IgnoreValue"/> or <see cref="PutRequest.IgnoreLease"/> of a key that does not
    /// exist.
    /// </summary>
    KeyNotFound,

    /// <summary>A put with <see cref="PutRequest.IgnoreValue"/> that also has a value.</summary>
    ValueProvided,

    /// <summary>A put with <see cref="PutRequest.IgnoreLease"/> that also has a lease.</summary>
    LeaseProvided,

    /// <summary>The lease does not exist.</summary>
    LeaseNotFound,

    /// <summary>The lease to be granted already exists.</summary>
    LeaseExists,

    /// <summary>The requested TTL is too large.</summary>
    LeaseTtlTooLarge,

    /// <summary>A transaction that could change the same key twice.</summary>
    DuplicateKey,

    /// <summary>A transaction with more operations than <see cref="TxnRequest.MaxOperations"/>.</summary>
    TooManyOps,

    /// <summary>The revision is below the compacted one; for a compaction, at or below it.</summary>
    Compacted,

    /// <summary>The revision is above the current one.</summary>
    FutureRevision,

    /// <summary>A sort order or target that does not exist.</summary>
    InvalidSortOption,

    /// <summary>The storage quota is exceeded. The model itself, which has no quota, never returns this.</summary>
    NoSpace,

    /// <summary>The data is corrupt. The model itself never returns this.</summary>
    Corrupt,

    /// <summary>The store doesn't have the call or one of its options. The model itself never returns this.</summary>
    Unimplemented,
}
