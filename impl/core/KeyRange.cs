namespace Vigil.Core;

/// <summary>A contiguous range of keys, in etcd's notation: a key and a <c>range_end</c>.</summary>
/// <param name="Key">The first key, inclusive.</param>
/// <param name="End">
/// Empty: only <paramref name="Key"/>. A single zero byte: every key from <paramref name="Key"/> on. Otherwise: the
/// end of the range, exclusive; if it is not above <paramref name="Key"/>, the range is empty.
/// </param>
/// <remarks>Source: etcd API, <c>RangeRequest.range_end</c>.</remarks>
public readonly record struct KeyRange(Bytes Key, Bytes End)
{
    private static readonly Bytes Zero = Bytes.Wrap([0]);

    /// <summary>The range of all keys.</summary>
    public static KeyRange All => new(Zero, Zero);

    /// <summary>True if the range is a single key, given without a <c>range_end</c>.</summary>
    public bool IsSingle => End.IsEmpty;

    /// <summary>True if the range has no upper end.</summary>
    public bool IsOpenEnded => End.Length == 1 && End.Span[0] == 0;

    /// <summary>True if the range contains no keys, because its end is not above its first key.</summary>
    public bool IsEmpty => !IsSingle && !IsOpenEnded && End <= Key;

    /// <summary>Selects a single key, like <see cref="Exact"/>.</summary>
    public static implicit operator KeyRange(string key) => Exact(key);

    /// <summary>Selects a single key.</summary>
    public static KeyRange Exact(Bytes key) => new(key, default);

    /// <summary>Selects every key that begins with <paramref name="prefix"/>; all keys if it is empty.</summary>
    public static KeyRange Prefix(Bytes prefix) => prefix.IsEmpty ? All : new(prefix, PrefixEnd(prefix.Span));

    /// <summary>Selects every key from <paramref name="key"/> on.</summary>
    public static KeyRange From(Bytes key) => new(key.IsEmpty ? Zero : key, Zero);

    /// <summary>Whether <paramref name="key"/> is in the range.</summary>
    public bool Contains(Bytes key) =>
        IsSingle ? key == Key : key >= Key && (IsOpenEnded || key < End);

    /// <summary>Formats the range as an interval in mathematical notation.</summary>
    public override string ToString() => IsSingle
        ? Key.ToEscapedString()
        : $"[{Key.ToEscapedString()}, {(IsOpenEnded ? "∞" : End.ToEscapedString())})";

    private static Bytes PrefixEnd(ReadOnlySpan<byte> prefix)
    {
        for (var i = prefix.Length - 1; i >= 0; i--)
        {
            if (prefix[i] < 0xff)
            {
                var end = prefix[..(i + 1)].ToArray();
                end[i]++;
                return Bytes.Wrap(end);
            }
        }

        // All bytes are 0xff, so no key is above all keys with this prefix.
        return Zero;
    }
}
