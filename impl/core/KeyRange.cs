namespace Vigil.Core;

/// <summary>Represents a contiguous range of keys.</summary>
/// <param name="Key">The first key, inclusive.</param>
/// <param name="End">
/// The end of the range, exclusive. Two values are special: an empty value selects only <paramref name="Key"/>, and a
/// single zero byte selects <paramref name="Key"/> and all greater keys. With any other value that is not greater than
/// <paramref name="Key"/>, the range is empty.
/// </param>
/// <remarks>The notation is the same as <c>key</c> and <c>range_end</c> in etcd's <c>RangeRequest</c>.</remarks>
public readonly record struct KeyRange(Bytes Key, Bytes End)
{
    private static readonly Bytes Zero = Bytes.Wrap([0]);

    /// <summary>Gets the range that contains all keys.</summary>
    public static KeyRange All => new(Zero, Zero);

    /// <summary>Gets a value that indicates whether the range selects a single key by having an empty end.</summary>
    public bool IsSingle => End.IsEmpty;

    /// <summary>Gets a value that indicates whether the range has no upper bound.</summary>
    public bool IsOpenEnded => End.Length == 1 && End.Span[0] == 0;

    /// <summary>
    /// Gets a value that indicates whether the range is empty because its end is not greater than its first key.
    /// </summary>
    public bool IsEmpty => !IsSingle && !IsOpenEnded && End <= Key;

    /// <summary>Converts a string to a range that contains only that key, like <see cref="Exact"/>.</summary>
    public static implicit operator KeyRange(string key) => Exact(key);

    /// <summary>Converts a byte string to a range that contains only that key.</summary>
    public static implicit operator KeyRange(Bytes key) => Exact(key);

    /// <summary>Converts a copy of an array or a span to a range that contains only that key.</summary>
    /// <exception cref="ArgumentNullException">The array is <see langword="null"/>.</exception>
    public static implicit operator KeyRange(Span<byte> key) => Exact(key);

    /// <summary>Converts a copy of a read-only span to a range that contains only that key.</summary>
    public static implicit operator KeyRange(ReadOnlySpan<byte> key) => Exact(key);

    /// <summary>Converts a copy of a memory region to a range that contains only that key.</summary>
    public static implicit operator KeyRange(ReadOnlyMemory<byte> key) => Exact(key);

    /// <summary>Converts a copy of a writable memory region to a range that contains only that key.</summary>
    public static implicit operator KeyRange(Memory<byte> key) => Exact(key);

    /// <summary>Creates a range that contains a single key.</summary>
    public static KeyRange Exact(Bytes key) => new(key, default);

    /// <summary>Creates a range that contains all keys that begin with <paramref name="prefix"/>.</summary>
    /// <remarks>An empty prefix selects all keys.</remarks>
    public static KeyRange Prefix(Bytes prefix) => prefix.IsEmpty ? All : new(prefix, PrefixEnd(prefix.Span));

    /// <summary>Creates a range that contains <paramref name="key"/> and all greater keys.</summary>
    public static KeyRange From(Bytes key) => new(key.IsEmpty ? Zero : key, Zero);

    /// <summary>Determines whether the range contains <paramref name="key"/>.</summary>
    public bool Contains(Bytes key) =>
        IsSingle ? key == Key : key >= Key && (IsOpenEnded || key < End);

    /// <summary>Formats the range as a single key, or as a half-open interval such as <c>[a, b)</c>.</summary>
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
