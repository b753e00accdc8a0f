namespace Vigil.Core;

/// <summary>A comparison in a transaction: a property of keys, an operator and an operand.</summary>
/// <param name="Range">
/// The keys to compare. The comparison must hold for each of them; a range without keys counts as one missing key.
/// </param>
/// <param name="Target">The property to compare.</param>
/// <param name="Result">The operator.</param>
/// <remarks>
/// The numeric properties of a missing key count as 0; a comparison of its value is always false. Source: etcd API,
/// <c>Compare</c>.
/// </remarks>
public sealed record Compare(KeyRange Range, CompareTarget Target, CompareResult Result)
{
    /// <summary>The operand for numeric targets.</summary>
    public long Number { get; init; }

    /// <summary>The operand for <see cref="CompareTarget.Value"/>.</summary>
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

/// <summary>The operator of a <see cref="Compare"/>. The values are those of etcd's protocol.</summary>
public enum CompareResult
{
    /// <summary>=</summary>
    Equal = 0,

    /// <summary>&gt;</summary>
    Greater = 1,

    /// <summary>&lt;</summary>
    Less = 2,

    /// <summary>!=</summary>
    NotEqual = 3,
}

/// <summary>The property that a <see cref="Compare"/> compares. The values are those of etcd's protocol.</summary>
public enum CompareTarget
{
    /// <summary>The number of puts since the key was created.</summary>
    Version = 0,

    /// <summary>The creation revision.</summary>
    Create = 1,

    /// <summary>The modification revision.</summary>
    Mod = 2,

    /// <summary>The value.</summary>
    Value = 3,

    /// <summary>The lease.</summary>
    Lease = 4,
}
