namespace Vigil.Model;

/// <summary>Sets the value of a key. Creates one revision.</summary>
/// <param name="Key">The key; must not be empty.</param>
/// <param name="Value">The value; must be empty with <see cref="IgnoreValue"/>.</param>
internal sealed record PutRequest(Blob Key, Blob Value) : KvRequest
{
    /// <summary>
    /// The lease to attach; 0 for none, which detaches the present one. Must be 0 with <see cref="IgnoreLease"/>.
    /// </summary>
    public long Lease { get; init; }

    /// <summary>Whether to return the previous pair.</summary>
    public bool PrevKv { get; init; }

    /// <summary>Whether to keep the current value; the key must exist.</summary>
    public bool IgnoreValue { get; init; }

    /// <summary>Whether to keep the current lease; the key must exist.</summary>
    public bool IgnoreLease { get; init; }

    /// <summary>A readable form for reports.</summary>
    public override string ToString() => RequestText.Of(
        IgnoreValue && Value.IsEmpty ? $"put {Key}" : $"put {Key}={Value.ToBrief()}",
        IgnoreValue ? "same value" : null,
        IgnoreLease ? "same lease" : null,
        Lease != 0 ? $"lease {Lease}" : null,
        PrevKv ? "previous pair" : null);
}
