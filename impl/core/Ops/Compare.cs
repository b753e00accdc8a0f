namespace Vigil.Core;

/// <summary>
/// Represents a condition of a transaction, which compares a property of one or more keys with an operand.
/// </summary>
/// <param name="Range">
/// The keys to compare. The comparison must be true for every key in the range. A range that contains no keys is
/// treated as one missing key.
/// </param>
/// <param name="Target">The property to compare.</param>
/// <param name="Result">The comparison operator.</param>
/// <remarks>
/// The numeric properties of a missing key are 0. A comparison with the value of a missing key is always false. This
/// type corresponds to <c>Compare</c> in etcd's API.
/// </remarks>
public sealed record Compare(KeyRange Range, CompareTarget Target, CompareResult Result)
{
    /// <summary>Gets the operand for the numeric targets: the version, the revisions and the lease ID.</summary>
    /// <remarks>Leave it at 0 for <see cref="CompareTarget.Value"/>, which compares bytes and not numbers.</remarks>
    public long Number { get; init; }

    /// <summary>Gets the operand for <see cref="CompareTarget.Value"/>.</summary>
    /// <remarks>Leave it empty for the numeric targets.</remarks>
    public Bytes Value { get; init; }

    /// <summary>Formats the comparison for a log, with control characters escaped.</summary>
    public override string ToString() =>
        $"Compare {{ Range = {Range}, Target = {Target}, Result = {Result}, Number = {Number}, "
        + $"Value = {Value.ToEscapedString()} }}";

    /// <summary>Whether the comparison holds for <paramref name="kv"/>; null for a missing key.</summary>
    internal bool HoldsFor(KeyValue? kv)
    {
        if (Target == CompareTarget.Value)
        {
            return kv is not null && Holds(kv.Value.CompareTo(Value));
        }

        var actual = Target switch
        {
            CompareTarget.Version => kv?.Version,
            CompareTarget.Create => kv?.CreateRevision,
            CompareTarget.Mod => kv?.ModRevision,
            _ => kv?.Lease,
        };
        return Holds((actual ?? 0).CompareTo(Number));
    }

    private bool Holds(int order) => Result switch
    {
        CompareResult.Equal => order == 0,
        CompareResult.Greater => order > 0,
        CompareResult.Less => order < 0,
        _ => order != 0,
    };
}

/// <summary>Specifies the operator of a <see cref="Compare"/>. The values match etcd's protocol.</summary>
public enum CompareResult
{
    /// <summary>The property is equal to the operand.</summary>
    Equal = 0,

    /// <summary>The property is greater than the operand.</summary>
    Greater = 1,

    /// <summary>The property is less than the operand.</summary>
    Less = 2,

    /// <summary>The property is not equal to the operand.</summary>
    NotEqual = 3,
}

/// <summary>Specifies the property that a <see cref="Compare"/> compares. The values match etcd's protocol.</summary>
public enum CompareTarget
{
    /// <summary>The version of the key, which is the number of puts since the key was created.</summary>
    Version = 0,

    /// <summary>The revision at which the key was created.</summary>
    Create = 1,

    /// <summary>The revision at which the key was last modified.</summary>
    Mod = 2,

    /// <summary>The value of the key.</summary>
    Value = 3,

    /// <summary>The ID of the lease that the key is attached to.</summary>
    Lease = 4,
}
