namespace Vigil.Core;

/// <summary>A request to the store, or an operation of a transaction.</summary>
public abstract record Op;

/// <summary>Puts a key.</summary>
/// <param name="Key">Not empty.</param>
/// <param name="Value">May be empty.</param>
public sealed record PutOp(Bytes Key, Bytes Value) : Op
{
    /// <summary>The lease to attach the key to, replacing its current one; 0 for none.</summary>
    public long Lease { get; init; }

    /// <summary>Whether to return the previous key-value pair.</summary>
    public bool PrevKv { get; init; }

    /// <summary>Keeps the current value. The key must exist and <see cref="Value"/> must be empty.</summary>
    public bool IgnoreValue { get; init; }

    /// <summary>Keeps the current lease. The key must exist and <see cref="Lease"/> must be 0.</summary>
    public bool IgnoreLease { get; init; }

    /// <summary>Formats the operation for a log, with control characters escaped.</summary>
    public override string ToString() =>
        $"PutOp {{ Key = {Key.ToEscapedString()}, Value = {Value.ToEscapedString()}, Lease = {Lease}, "
        + $"PrevKv = {PrevKv}, IgnoreValue = {IgnoreValue}, IgnoreLease = {IgnoreLease} }}";
}

/// <summary>Deletes all keys in a range. If there are none, this does not create a revision.</summary>
/// <param name="Range">Its first key must not be empty.</param>
public sealed record DeleteRangeOp(KeyRange Range) : Op
{
    /// <summary>Whether to return the deleted key-value pairs.</summary>
    public bool PrevKv { get; init; }
}

/// <summary>Reads the keys of a range.</summary>
/// <param name="Range">Its first key must not be empty.</param>
public sealed record RangeOp(KeyRange Range) : Op
{
    /// <summary>The revision to read at; 0 or below for the current one.</summary>
    public long Revision { get; init; }

    /// <summary>The maximum number of key-value pairs to return; 0 or below for no limit.</summary>
    public long Limit { get; init; }

    /// <summary>Whether to omit the values.</summary>
    public bool KeysOnly { get; init; }

    /// <summary>Whether to return only the number of keys.</summary>
    public bool CountOnly { get; init; }

    /// <summary>The sort order of the result.</summary>
    public SortOrder SortOrder { get; init; }

    /// <summary>The property to sort by.</summary>
    public SortTarget SortTarget { get; init; }

    /// <summary>Excludes keys that were last modified before this revision; 0 for no limit.</summary>
    public long MinModRevision { get; init; }

    /// <summary>Excludes keys that were last modified after this revision; 0 for no limit.</summary>
    public long MaxModRevision { get; init; }

    /// <summary>Excludes keys that were created before this revision; 0 for no limit.</summary>
    public long MinCreateRevision { get; init; }

    /// <summary>Excludes keys that were created after this revision; 0 for no limit.</summary>
    public long MaxCreateRevision { get; init; }

    /// <summary>
    /// Whether the number of keys is not needed: the result then only says whether there are more than the limit.
    /// </summary>
    internal bool SkipsCount { get; init; }

    internal bool IsFiltered => (MinModRevision | MaxModRevision | MinCreateRevision | MaxCreateRevision) != 0;

    internal bool IsSorted => SortTarget != SortTarget.Key || SortOrder == SortOrder.Descend;
}

/// <summary>Evaluates comparisons, then atomically runs one of two lists of operations.</summary>
/// <param name="Compares">If all of them hold, <paramref name="Success"/> runs; also if there are none.</param>
/// <param name="Success">The operations to run if all comparisons hold.</param>
/// <param name="Failure">The operations to run if a comparison does not hold.</param>
public sealed record TxnOp(IReadOnlyList<Compare> Compares, IReadOnlyList<Op> Success, IReadOnlyList<Op> Failure) : Op;

/// <summary>The sort order of a range request. The values are those of etcd's protocol.</summary>
public enum SortOrder
{
    /// <summary>Key order; if the sort target is not the key, the same as <see cref="Ascend"/>.</summary>
    None = 0,

    /// <summary>Ascending.</summary>
    Ascend = 1,

    /// <summary>Descending.</summary>
    Descend = 2,
}

/// <summary>The property by which a range request sorts. The values are those of etcd's protocol.</summary>
public enum SortTarget
{
    /// <summary>The key, compared bytewise.</summary>
    Key = 0,

    /// <summary>The version.</summary>
    Version = 1,

    /// <summary>The creation revision.</summary>
    Create = 2,

    /// <summary>The modification revision.</summary>
    Mod = 3,

    /// <summary>The value, compared bytewise.</summary>
    Value = 4,
}
