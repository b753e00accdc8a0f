namespace Vigil.Core;

/// <summary>Specifies why the store rejected a request. A rejected request changes nothing.</summary>
/// <remarks>The names match etcd's errors. The server maps each value to etcd's status code and message.</remarks>
public enum StoreError
{
    /// <summary>The request succeeded.</summary>
    None = 0,

    /// <summary>The key is empty.</summary>
    EmptyKey,

    /// <summary>
    /// A put sets <see cref="PutOp.IgnoreValue"/> or <see cref="PutOp.IgnoreLease"/>, but the key does not exist.
    /// </summary>
    KeyNotFound,

    /// <summary>A put sets <see cref="PutOp.IgnoreValue"/>, but also provides a value.</summary>
    ValueProvided,

    /// <summary>A put sets <see cref="PutOp.IgnoreLease"/>, but also provides a lease.</summary>
    LeaseProvided,

    /// <summary>The lease does not exist.</summary>
    LeaseNotFound,

    /// <summary>A lease with this ID already exists.</summary>
    LeaseExists,

    /// <summary>The requested time to live exceeds the maximum.</summary>
    LeaseTtlTooLarge,

    /// <summary>A transaction could change the same key twice.</summary>
    DuplicateKey,

    /// <summary>A transaction has more operations than the store allows.</summary>
    TooManyOps,

    /// <summary>A range request has an unknown sort order or sort target.</summary>
    InvalidSortOption,

    /// <summary>The requested revision has been compacted.</summary>
    Compacted,

    /// <summary>The requested revision has not been written yet.</summary>
    FutureRevision,

    /// <summary>The store has too little memory or disk space for the request or for its result.</summary>
    NoSpace,

    /// <summary>The request writes, and the store was opened as read-only.</summary>
    ReadOnly,
}

/// <summary>Represents the outcome of a request: either its result or the reason why it was rejected.</summary>
/// <typeparam name="T">The type of the result.</typeparam>
public readonly struct Result<T>
    where T : class
{
    private readonly T? _value;

    private Result(T? value, StoreError error)
    {
        _value = value;
        Error = error;
    }

    /// <summary>
    /// Gets the reason why the request was rejected, or <see cref="StoreError.None"/> if it succeeded.
    /// </summary>
    public StoreError Error { get; }

    /// <summary>Gets a value that indicates whether the request succeeded.</summary>
    public bool IsOk => Error == StoreError.None;

    /// <summary>Gets the result of the request.</summary>
    /// <exception cref="StoreException">The request was rejected.</exception>
    public T Value => _value ?? throw new StoreException(Error);

    /// <summary>Creates the outcome of a request that succeeded.</summary>
    public static implicit operator Result<T>(T value) => new(value, StoreError.None);

    /// <summary>Creates the outcome of a request that was rejected.</summary>
    public static implicit operator Result<T>(StoreError error) => new(null, error);
}

/// <summary>
/// The exception that is thrown when the store rejects a request. A rejected request changes nothing.
/// </summary>
public sealed class StoreException : InvalidOperationException
{
    /// <summary>
    /// Initializes a new instance of the <see cref="StoreException"/> class for a request that was rejected with
    /// <paramref name="error"/>.
    /// </summary>
    public StoreException(StoreError error)
        : this(error, Explain(error))
    {
    }

    /// <summary>Creates the exception with a specific cause and remedy.</summary>
    internal StoreException(StoreError error, string explanation)
        : base($"The store rejected the request: {error}. {explanation}")
    {
        Error = error;
    }

    /// <summary>Gets the reason why the request was rejected.</summary>
    public StoreError Error { get; }

    private static string Explain(StoreError error) => error switch
    {
        StoreError.EmptyKey => "A key must not be empty. Use KeyRange.All to select all keys.",
        StoreError.KeyNotFound => "IgnoreValue and IgnoreLease require an existing key.",
        StoreError.ValueProvided => "Leave Value empty when IgnoreValue is set.",
        StoreError.LeaseProvided => "Leave Lease at 0 when IgnoreLease is set.",
        StoreError.LeaseNotFound => "The lease has expired, was revoked or never existed. Grant a new lease.",
        StoreError.LeaseExists => "Use another lease ID.",
        StoreError.LeaseTtlTooLarge => $"The maximum is {MvccStore.MaxLeaseSeconds} seconds.",
        StoreError.DuplicateKey => "A transaction may change each key only once.",
        StoreError.TooManyOps => "Split the transaction, or raise StoreOptions.TxnOpsMax.",
        StoreError.InvalidSortOption => "Use a defined SortOrder and SortTarget.",
        StoreError.Compacted => "The revision was compacted. Use a later revision.",
        StoreError.FutureRevision => "The revision is above the current revision of the store.",
        StoreError.NoSpace => "The store is full. Delete keys, and then compact the history.",
        StoreError.ReadOnly => "To write, open the store without the ReadOnly option.",
        _ => "The result has no value.",
    };
}
