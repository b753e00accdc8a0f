using System.ComponentModel;
using Google.Protobuf;

namespace Vigil.Client;

/// <summary>
/// Represents a range of keys. This type is obsolete. Use <see cref="KeySelector"/>, which has the same members.
/// </summary>
/// <param name="Key">The first key, inclusive. See <see cref="KeySelector.Key"/>.</param>
/// <param name="RangeEnd">The end of the range. See <see cref="KeySelector.RangeEnd"/>.</param>
[Obsolete("Use KeySelector, which has the same members.")]
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct KeyRange(ByteString Key, ByteString RangeEnd)
{
    /// <inheritdoc cref="KeySelector.All"/>
    public static KeyRange All => KeySelector.All;

    /// <inheritdoc cref="KeySelector.Exactly(ReadOnlySpan{byte})"/>
    public static KeyRange Exactly(ReadOnlySpan<byte> key) => KeySelector.Exactly(key);

    /// <inheritdoc cref="KeySelector.Exactly(string)"/>
    public static KeyRange Exactly(string key) => KeySelector.Exactly(key);

    /// <inheritdoc cref="KeySelector.Prefix(ReadOnlySpan{byte})"/>
    public static KeyRange Prefix(ReadOnlySpan<byte> prefix) => KeySelector.Prefix(prefix);

    /// <inheritdoc cref="KeySelector.Prefix(string)"/>
    public static KeyRange Prefix(string prefix) => KeySelector.Prefix(prefix);

    /// <inheritdoc cref="KeySelector.From"/>
    public static KeyRange From(string key) => KeySelector.From(key);

    /// <inheritdoc cref="KeySelector.Between"/>
    public static KeyRange Between(string key, string end) => KeySelector.Between(key, end);

    /// <summary>Selects the single key that is the UTF-8 encoding of <paramref name="key"/>.</summary>
    public static implicit operator KeyRange(string key) => Exactly(key);

    /// <summary>Converts a <see cref="KeySelector"/> to a <c>KeyRange</c> with the same keys.</summary>
    public static implicit operator KeyRange(KeySelector range) => new(range.Key, range.RangeEnd);

    /// <summary>Converts a <c>KeyRange</c> to a <see cref="KeySelector"/> with the same keys.</summary>
    public static implicit operator KeySelector(KeyRange range) => new(range.Key, range.RangeEnd);

    /// <inheritdoc cref="KeySelector.Contains"/>
    public bool Contains(ByteString key) => ((KeySelector)this).Contains(key);

    /// <inheritdoc cref="KeySelector.Covers"/>
    public bool Covers(KeyRange other) => ((KeySelector)this).Covers(other);
}
