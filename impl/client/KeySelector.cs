using Google.Protobuf;

namespace Vigil.Client;

/// <summary>Represents a single key or a contiguous range of keys, in etcd's notation.</summary>
/// <remarks>A string converts implicitly to a selector for a single key, the UTF-8 encoding of the string.</remarks>
/// <param name="Key">The first key, inclusive.</param>
/// <param name="RangeEnd">
/// The end of the range, exclusive. An empty value selects only <paramref name="Key"/>. A single zero byte selects
/// <paramref name="Key"/> and all greater keys.
/// </param>
public readonly record struct KeySelector(ByteString Key, ByteString RangeEnd)
{
    private static readonly ByteString Zero = ByteString.CopyFrom(0);

    /// <summary>Gets a selector for all keys.</summary>
    public static KeySelector All => new(Zero, Zero);

    /// <summary>Selects a single key.</summary>
    public static KeySelector Exactly(ReadOnlySpan<byte> key) => new(ByteString.CopyFrom(key), ByteString.Empty);

    /// <summary>Selects a single key, the UTF-8 encoding of <paramref name="key"/>.</summary>
    public static KeySelector Exactly(string key) => new(StrictUtf8.Encode(key), ByteString.Empty);

    /// <summary>
    /// Selects every key that begins with <paramref name="prefix"/>. An empty prefix selects all keys.
    /// </summary>
    public static KeySelector Prefix(ReadOnlySpan<byte> prefix) =>
        prefix.IsEmpty ? All : new(ByteString.CopyFrom(prefix), PrefixEnd(prefix));

    /// <summary>
    /// Selects every key that begins with the UTF-8 encoding of <paramref name="prefix"/>. An empty prefix selects all
    /// keys.
    /// </summary>
    public static KeySelector Prefix(string prefix) => Prefix(StrictUtf8.Encode(prefix).Span);

    /// <summary>
    /// Selects the UTF-8 encoding of <paramref name="key"/> and all greater keys. An empty string selects all keys.
    /// </summary>
    public static KeySelector From(string key) => key.Length == 0 ? All : new(StrictUtf8.Encode(key), Zero);

    /// <summary>
    /// Selects the keys from <paramref name="key"/>, inclusive, to <paramref name="end"/>, exclusive.
    /// </summary>
    /// <param name="key">The first key, encoded as UTF-8.</param>
    /// <param name="end">
    /// The end of the range, encoded as UTF-8. An empty string and a single zero byte have the special meanings
    /// described for <see cref="RangeEnd"/>. Any other value that is not greater than <paramref name="key"/> selects no
    /// keys.
    /// </param>
    public static KeySelector Between(string key, string end) =>
        new(StrictUtf8.Encode(key), StrictUtf8.Encode(end));

    /// <summary>Selects the single key that is the UTF-8 encoding of <paramref name="key"/>.</summary>
    public static implicit operator KeySelector(string key) => Exactly(key);

    /// <summary>Selects the single key that is a copy of an array or a span.</summary>
    /// <exception cref="ArgumentException">The key is empty, or the array is <see langword="null"/>.</exception>
    public static implicit operator KeySelector(ReadOnlySpan<byte> key) => key.IsEmpty
        ? throw new ArgumentException("A key must not be null or empty.", nameof(key))
        : Exactly(key);

    /// <summary>Determines whether the range contains <paramref name="key"/>.</summary>
    public bool Contains(ByteString key) => RangeEnd.IsEmpty
        ? key.Equals(Key)
        : Compare(key, Key) >= 0 && (IsOpenEnded || Compare(key, RangeEnd) < 0);

    /// <summary>Determines whether the range contains every key of <paramref name="other"/>.</summary>
    /// <remarks>A selector for a single key never covers a selector that has a range end.</remarks>
    public bool Covers(KeySelector other) => other.RangeEnd.IsEmpty
        ? Contains(other.Key)
        : Compare(Key, other.Key) <= 0
            && (IsOpenEnded || (!other.IsOpenEnded && Compare(other.RangeEnd, RangeEnd) <= 0));

    private bool IsOpenEnded => RangeEnd.Equals(Zero);

    private static int Compare(ByteString one, ByteString other) => one.Span.SequenceCompareTo(other.Span);

    private static ByteString PrefixEnd(ReadOnlySpan<byte> prefix)
    {
        for (var i = prefix.Length - 1; i >= 0; i--)
        {
            if (prefix[i] < 0xff)
            {
                var end = prefix[..(i + 1)].ToArray();
                end[i]++;
                return UnsafeByteOperations.UnsafeWrap(end);
            }
        }

        // All bytes are 0xff, so every key above the prefix begins with it.
        return Zero;
    }
}
