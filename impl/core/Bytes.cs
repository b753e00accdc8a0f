using System.Buffers;
using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using System.Text.Json.Serialization;
using Vigil.Seams;

namespace Vigil.Core;

/// <summary>Represents a key or a value as an immutable byte string.</summary>
/// <remarks>
/// The default value is the empty byte string. As in etcd, byte strings are compared by content, as unsigned bytes and
/// independently of any text encoding.
/// </remarks>
[JsonConverter(typeof(BytesJsonConverter))]
public readonly struct Bytes : IEquatable<Bytes>, IComparable<Bytes>
{
    private readonly byte[]? _array;
    private readonly int _offset;

    /// <summary>Initializes a new instance of the <see cref="Bytes"/> struct with a copy of an array.</summary>
    public Bytes(byte[] array) => this = Copy(array ?? throw new ArgumentNullException(nameof(array)));

    /// <summary>Initializes a new instance of the <see cref="Bytes"/> struct with a copy of part of an array.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The part is not within the array.</exception>
    public Bytes(byte[] array, int start, int length) =>
        this = Copy((array ?? throw new ArgumentNullException(nameof(array))).AsSpan(start, length));

    private Bytes(int offset, int length, byte[] shared) => (_array, _offset, Length) = (shared, offset, length);

    /// <summary>Gets the empty byte string.</summary>
    public static Bytes Empty => default;

    /// <summary>Gets the content as a span.</summary>
    public ReadOnlySpan<byte> Span => new(_array, _offset, Length);

    /// <summary>Gets the content as a memory region, which you can use across an <c>await</c>.</summary>
    public ReadOnlyMemory<byte> Memory => new(_array, _offset, Length);

    /// <summary>Gets the number of bytes.</summary>
    public int Length { get; }

    /// <summary>Gets a value that indicates whether the byte string is empty.</summary>
    public bool IsEmpty => Length == 0;

    /// <summary>Creates a byte string that uses <paramref name="array"/> without copying it.</summary>
    /// <remarks>The byte string takes ownership of the array. Do not modify the array afterward.</remarks>
    public static Bytes Wrap(byte[] array)
    {
        ArgumentNullException.ThrowIfNull(array);
        return Slice(array, 0, array.Length);
    }

    /// <summary>Creates a byte string from a copy of <paramref name="content"/>.</summary>
    public static Bytes Copy(ReadOnlySpan<byte> content) =>
        content.IsEmpty ? default : Wrap(LargeAllocation.Insist(content, static content => content.ToArray()));

    /// <summary>
    /// References a part of an array that is no longer modified, if the part is most of it; otherwise copies it.
    /// </summary>
    /// <remarks>A small part would otherwise keep a large array alive.</remarks>
    internal static Bytes Part(byte[] array, int offset, int length) =>
        2L * length > array.Length ? Slice(array, offset, length) : Copy(array.AsSpan(offset, length));

    /// <summary>References a part of an array that is no longer modified, and keeps all of it alive.</summary>
    internal static Bytes Slice(byte[] array, int offset, int length) => new(offset, length, array);

    /// <summary>Whether the array is larger than twice the content, apart from a stored value's checksum.</summary>
    internal bool IsSmallPart => _array is not null && _array.Length > (2L * Length) + ValueSegment.SumBytes;

    /// <summary>Returns the same content without keeping a much larger array alive.</summary>
    internal Bytes Detach() => IsSmallPart ? Copy(Span) : this;

    /// <summary>Finds the array that <see cref="Detach"/> doesn't copy; null if the content is shorter.</summary>
    internal byte[]? FindWholeArray(int minLength) => Length >= minLength && !IsSmallPart ? _array : null;

    /// <summary>Creates a byte string by encoding <paramref name="text"/> as UTF-8.</summary>
    /// <exception cref="EncoderFallbackException">The text contains a lone surrogate.</exception>
    public static Bytes Utf8(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        return Wrap(Utf8Text.Encode(text));
    }

    /// <summary>Converts <paramref name="text"/> to a byte string by encoding it as UTF-8.</summary>
    /// <exception cref="EncoderFallbackException">The text contains a lone surrogate.</exception>
    public static implicit operator Bytes(string text) => Utf8(text);

    /// <summary>Converts an array or a span to a byte string by copying it.</summary>
    /// <remarks>
    /// Arrays convert through this operator, because an operator for arrays would make the literal
    /// <see langword="null"/> ambiguous.
    /// </remarks>
    /// <exception cref="ArgumentNullException">
    /// The array is <see langword="null"/>, or the span is the default span, which represents such an array.
    /// </exception>
    public static implicit operator Bytes(Span<byte> content) => content == Span<byte>.Empty
        ? throw new ArgumentNullException(nameof(content), "The array is null. Use Bytes.Empty for an empty value.")
        : Copy(content);

    /// <summary>Converts a read-only span, such as a UTF-8 literal, to a byte string by copying it.</summary>
    public static implicit operator Bytes(ReadOnlySpan<byte> content) => Copy(content);

    /// <summary>Converts a memory region to a byte string by copying it.</summary>
    public static implicit operator Bytes(ReadOnlyMemory<byte> content) => Copy(content.Span);

    /// <summary>Converts a writable memory region to a byte string by copying it.</summary>
    public static implicit operator Bytes(Memory<byte> content) => Copy(content.Span);

    /// <summary>The next byte string in order: this one followed by a zero byte.</summary>
    internal Bytes Successor() => Wrap([.. Span, 0]);

    /// <summary>Determines whether two byte strings have the same content.</summary>
    public static bool operator ==(Bytes left, Bytes right) => left.Equals(right);

    /// <summary>Determines whether two byte strings have different content.</summary>
    public static bool operator !=(Bytes left, Bytes right) => !left.Equals(right);

    /// <summary>Determines whether <paramref name="left"/> sorts before <paramref name="right"/>.</summary>
    public static bool operator <(Bytes left, Bytes right) => left.CompareTo(right) < 0;

    /// <summary>Determines whether <paramref name="left"/> sorts after <paramref name="right"/>.</summary>
    public static bool operator >(Bytes left, Bytes right) => left.CompareTo(right) > 0;

    /// <summary>
    /// Determines whether <paramref name="left"/> sorts before or is equal to <paramref name="right"/>.
    /// </summary>
    public static bool operator <=(Bytes left, Bytes right) => left.CompareTo(right) <= 0;

    /// <summary>
    /// Determines whether <paramref name="left"/> sorts after or is equal to <paramref name="right"/>.
    /// </summary>
    public static bool operator >=(Bytes left, Bytes right) => left.CompareTo(right) >= 0;

    /// <inheritdoc/>
    public int CompareTo(Bytes other) => Span.SequenceCompareTo(other.Span);

    /// <inheritdoc/>
    public bool Equals(Bytes other) => Span.SequenceEqual(other.Span);

    /// <inheritdoc/>
    public override bool Equals(object? obj) => obj is Bytes other && Equals(other);

    /// <summary>Returns a hash code for the content.</summary>
    /// <remarks>The hash code is not randomized for each process, so that runs are repeatable.</remarks>
    public override int GetHashCode()
    {
        unchecked
        {
            var rest = Span;
            var hash = 0x9E3779B97F4A7C15UL + (ulong)rest.Length;
            while (rest.Length >= 8)
            {
                hash = (hash ^ BinaryPrimitives.ReadUInt64LittleEndian(rest)) * 0xFF51AFD7ED558CCDUL;
                hash ^= hash >> 32;
                rest = rest[8..];
            }

            foreach (var b in rest)
            {
                hash = (hash ^ b) * 0x100000001B3UL;
            }

            hash ^= hash >> 29;
            hash *= 0xC4CEB9FE1A85EC53UL;
            return (int)(hash >> 32);
        }
    }

    /// <summary>Decodes the content as UTF-8.</summary>
    /// <exception cref="DecoderFallbackException">
    /// The content is not valid UTF-8. Use <see cref="Span"/> for binary data, or <see cref="ToString"/> to display it.
    /// </exception>
    public string ToStringUtf8() => Utf8Text.Decode(Span);

    /// <summary>Converts the content to a string.</summary>
    /// <returns>
    /// The unchanged text if the content is valid UTF-8; otherwise, the result of <see cref="ToEscapedString"/>.
    /// </returns>
    public override string ToString() => System.Text.Unicode.Utf8.IsValid(Span) ? ToStringUtf8() : ToEscapedString();

    /// <summary>Formats the content as a single line for a log.</summary>
    /// <remarks>
    /// Control characters, invisible formatting characters and bytes that are not valid UTF-8 become <c>\x</c> escapes.
    /// </remarks>
    public string ToEscapedString()
    {
        var text = new StringBuilder(Length);
        for (var rest = Span; !rest.IsEmpty;)
        {
            if (Rune.DecodeFromUtf8(rest, out var rune, out var length) == OperationStatus.Done && IsPrintable(rune))
            {
                text.Append(rune.ToString());
            }
            else
            {
                foreach (var b in rest[..length])
                {
                    text.Append(CultureInfo.InvariantCulture, $"\\x{b:x2}");
                }
            }

            rest = rest[length..];
        }

        return text.ToString();
    }

    private static bool IsPrintable(Rune rune) => Rune.GetUnicodeCategory(rune) is not (UnicodeCategory.Control
        or UnicodeCategory.Format or UnicodeCategory.LineSeparator or UnicodeCategory.ParagraphSeparator);
}
