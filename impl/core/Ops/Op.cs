using System.Text.Json.Serialization;

namespace Vigil.Core;

/// <summary>Represents a request to the store, or an operation in a transaction.</summary>
[JsonConverter(typeof(OpJsonConverter<Op>))]
public abstract record Op;

/// <summary>Represents an operation that sets the value of a key.</summary>
/// <param name="Key">The key, which must not be empty.</param>
/// <param name="Value">The value, which can be empty.</param>
public sealed record PutOp(Bytes Key, Bytes Value) : Op
{
    /// <summary>Gets the ID of the lease to attach the key to, or 0 for no lease.</summary>
    /// <remarks>This lease replaces the current lease of the key.</remarks>
    public long Lease { get; init; }

    /// <summary>Gets a value that indicates whether the result includes the previous key-value pair.</summary>
    public bool PrevKv { get; init; }

    /// <summary>Gets a value that indicates whether the key keeps its current value.</summary>
    /// <remarks>If <see langword="true"/>, the key must exist and <see cref="Value"/> must be empty.</remarks>
    public bool IgnoreValue { get; init; }

    /// <summary>Gets a value that indicates whether the key keeps its current lease.</summary>
    /// <remarks>If <see langword="true"/>, the key must exist and <see cref="Lease"/> must be 0.</remarks>
    public bool IgnoreLease { get; init; }

    /// <summary>Formats the operation for a log, with control characters escaped.</summary>
    public override string ToString() =>
        $"PutOp {{ Key = {Key.ToEscapedString()}, Value = {Value.ToEscapedString()}, Lease = {Lease}, "
        + $"PrevKv = {PrevKv}, IgnoreValue = {IgnoreValue}, IgnoreLease = {IgnoreLease} }}";
}

/// <summary>Represents an operation that deletes all keys in a range.</summary>
/// <param name="Range">The keys to delete. The first key of the range must not be empty.</param>
/// <remarks>If the range contains no keys, the operation does not create a revision.</remarks>
public sealed record DeleteRangeOp(KeyRange Range) : Op
{
    /// <summary>Gets a value that indicates whether the result includes the deleted key-value pairs.</summary>
    public bool PrevKv { get; init; }
}

/// <summary>Represents an operation that reads the keys in a range.</summary>
/// <param name="Range">The keys to read. The first key of the range must not be empty.</param>
public sealed record RangeOp(KeyRange Range) : Op
{
    /// <summary>Gets the revision to read. A value of 0 or less means the current revision.</summary>
    public long Revision { get; init; }

    /// <summary>Gets the maximum number of key-value pairs to return. A value of 0 or less means no limit.</summary>
    public long Limit { get; init; }

    /// <summary>Gets a value that indicates whether the result omits the values.</summary>
    public bool KeysOnly { get; init; }

    /// <summary>Gets a value that indicates whether the result contains only the number of keys.</summary>
    public bool CountOnly { get; init; }

    /// <summary>Gets the sort order of the result.</summary>
    public SortOrder SortOrder { get; init; }

    /// <summary>Gets the property by which the result is sorted.</summary>
    public SortTarget SortTarget { get; init; }

    /// <summary>Gets the lowest modification revision that a returned key can have, or 0 for no limit.</summary>
    public long MinModRevision { get; init; }

    /// <summary>Gets the highest modification revision that a returned key can have, or 0 for no limit.</summary>
    public long MaxModRevision { get; init; }

    /// <summary>Gets the lowest creation revision that a returned key can have, or 0 for no limit.</summary>
    public long MinCreateRevision { get; init; }

    /// <summary>Gets the highest creation revision that a returned key can have, or 0 for no limit.</summary>
    public long MaxCreateRevision { get; init; }

    /// <summary>
    /// Whether the number of keys is not needed: the result then only says whether there are more than the limit.
    /// </summary>
    internal bool SkipsCount { get; init; }

    internal bool IsFiltered => (MinModRevision | MaxModRevision | MinCreateRevision | MaxCreateRevision) != 0;
}

/// <summary>
/// Represents a transaction, which atomically evaluates comparisons and runs one of two lists of operations.
/// </summary>
/// <param name="Compares">
/// The comparisons to evaluate. If the list is empty, the <paramref name="Success"/> operations run.
/// </param>
/// <param name="Success">The operations to run if all comparisons are true.</param>
/// <param name="Failure">The operations to run if any comparison is false.</param>
public sealed record TxnOp(IReadOnlyList<Compare> Compares, IReadOnlyList<Op> Success, IReadOnlyList<Op> Failure) : Op;

/// <summary>Specifies the sort order of a range request. The values match etcd's protocol.</summary>
public enum SortOrder
{
    /// <summary>The default order, which is the same as <see cref="Ascend"/> for every sort target.</summary>
    None = 0,

    /// <summary>Ascending order.</summary>
    Ascend = 1,

    /// <summary>Descending order.</summary>
    Descend = 2,
}

/// <summary>Specifies the property by which a range request sorts. The values match etcd's protocol.</summary>
public enum SortTarget
{
    /// <summary>The key, compared byte by byte.</summary>
    Key = 0,

    /// <summary>The version of the key, which is the number of puts since the key was created.</summary>
    Version = 1,

    /// <summary>The revision at which the key was created.</summary>
    Create = 2,

    /// <summary>The revision at which the key was last modified.</summary>
    Mod = 3,

    /// <summary>The value, compared byte by byte.</summary>
    Value = 4,
}
