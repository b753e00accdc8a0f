namespace Vigil.Model;

/// <summary>The property of a key that a compare examines.</summary>
internal enum CompareTarget
{
    /// <summary>The version.</summary>
    Version,

    /// <summary>The create_revision.</summary>
    Create,

    /// <summary>The mod_revision.</summary>
    Mod,

    /// <summary>The value. False for an absent key, whatever the operator.</summary>
    Value,

    /// <summary>The attached lease.</summary>
    Lease,
}

/// <summary>The relation that a compare requires between the key's property and the given operand.</summary>
internal enum CompareResult
{
    /// <summary>Equal to the given one.</summary>
    Equal,

    /// <summary>Above the given one.</summary>
    Greater,

    /// <summary>Below the given one.</summary>
    Less,

    /// <summary>Not equal to the given one.</summary>
    NotEqual,
}

/// <summary>One condition of a transaction. It must hold for every key in the range.</summary>
/// <param name="Range">
/// The keys to compare; the first key must not be empty. A range without live keys is compared as one absent key.
/// </param>
/// <param name="Target">The property to compare.</param>
/// <param name="Result">The required relation.</param>
/// <param name="Number">The operand for every target except the value.</param>
/// <param name="Value">The operand when the value is compared.</param>
internal sealed record Compare(
    KeyRange Range, CompareTarget Target, CompareResult Result, long Number = 0, Blob Value = default)
{
    /// <summary>
    /// True when the condition holds for this pair. Null stands for an absent key, whose numeric properties are 0.
    /// </summary>
    internal bool HoldsFor(KeyValue? kv)
    {
        if (Target == CompareTarget.Value)
        {
            return kv is not null && Relates(kv.Value.CompareTo(Value));
        }

        // In etcd a target that it does not know equals everything, and a result that it does not know always holds.
        if (!Enum.IsDefined(Target))
        {
            return Relates(0);
        }

        var number = Target switch
        {
            CompareTarget.Version => kv?.Version,
            CompareTarget.Create => kv?.CreateRevision,
            CompareTarget.Mod => kv?.ModRevision,
            _ => kv?.Lease,
        };
        return Relates((number ?? 0).CompareTo(Number));
    }

    /// <summary>A readable form for reports.</summary>
    public override string ToString()
    {
        var sign = Result switch
        {
            CompareResult.Equal => "=",
            CompareResult.Greater => ">",
            CompareResult.Less => "<",
            _ => "!=",
        };
        return $"{Target}({Range}) {sign} {(Target == CompareTarget.Value ? Value.ToString() : $"{Number}")}";
    }

    private bool Relates(int order) => Result switch
    {
        CompareResult.Equal => order == 0,
        CompareResult.Greater => order > 0,
        CompareResult.Less => order < 0,
        CompareResult.NotEqual => order != 0,
        _ => true,
    };
}
