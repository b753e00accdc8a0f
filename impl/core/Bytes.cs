using System.Buffers;
using System.Buffers.Binary;
using System.Globalization;
using System.Text;

namespace Vigil.Core;

/// <summary>An immutable byte string: a key or a value. The default value is the empty byte string.</summary>
/// <remarks>Compared by content, as unsigned bytes, like in etcd; independent of any text encoding.</remarks>
public readonly struct Bytes : IEquatable<Bytes>, IComparable<Bytes>
{
    private readonly byte[]? _array;
    private readonly int _offset;

    private Bytes(byte[] array, int offset, int length) => (_array, _offset, Length) = (array, offset, length);

    /// <summary>The empty byte string.</summary>
    public static Bytes Empty => default;

    /// <summary>The content.</summary>
    public ReadOnlySpan<byte> Span => new(_array, _offset, Length);

    /// <summary>The content, for code that needs it across an await.</summary>
    public ReadOnlyMemory<byte> Memory => new(_array, _offset, Length);

    /// <summary>The number of bytes.</summary>
    public int Length { get; }

    /// <summary>True if there are no bytes.</summary>
    public bool IsEmpty => Length == 0;

    /// <summary>
    /// Takes ownership of <paramref name="array"/> without copying it. The caller must not modify it afterwards.
    /// </summary>
    public static Bytes Wrap(byte[] array)
    {
        ArgumentNullException.ThrowIfNull(array);
        return new(array, 0, array.Length);
    }

    /// <summary>Copies <paramref name="content"/>.</summary>
    public static Bytes Copy(ReadOnlySpan<byte> content) => content.IsEmpty ? default : Wrap(content.ToArray());

    /// <summary>
    /// References a part of an array that is no longer modified, if the part is most of it; otherwise copies it.
    /// </summary>
    /// <remarks>A small part would otherwise keep a large array alive.</remarks>
    internal static Bytes Part(byte[] array, int offset, int length) =>
        2L * length > array.Length ? new(array, offset, length) : Copy(array.AsSpan(offset, length));

    /// <summary>References a part of an array that is no longer modified, and keeps all of it alive.</summary>
    internal static Bytes Slice(byte[] array, int offset, int length) => new(array, offset, length);

    /// <summary>The UTF-8 encoding of <paramref name="text"/>.</summary>
    public static Bytes Utf8(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        return Wrap(Encoding.UTF8.GetBytes(text));
    }

    /// <summary>The UTF-8 encoding of <paramref name="text"/>.</summary>
    public static implicit operator Bytes(string text) => Utf8(text);

    /// <summary>The next byte string in order: this one followed by a zero byte.</summary>
    internal Bytes Successor() => Wrap([.. Span, 0]);

    /// <summary>Equality of content.</summary>
    public static bool operator ==(Bytes left, Bytes right) => left.Equals(right);

    /// <summary>Inequality of content.</summary>
    public static bool operator !=(Bytes left, Bytes right) => !left.Equals(right);

    /// <summary>Unsigned bytewise order.</summary>
    public static bool operator <(Bytes left, Bytes right) => left.CompareTo(right) < 0;

    /// <summary>Unsigned bytewise order.</summary>
    public static bool operator >(Bytes left, Bytes right) => left.CompareTo(right) > 0;

    /// <summary>Unsigned bytewise order.</summary>
    public static bool operator <=(Bytes left, Bytes right) => left.CompareTo(right) <= 0;

    /// <summary>Unsigned bytewise order.</summary>
    public static bool operator >=(Bytes left, Bytes right) => left.CompareTo(right) >= 0;

    /// <inheritdoc/>
    public int CompareTo(Bytes other) => Span.SequenceCompareTo(other.Span);

    /// <inheritdoc/>
    public bool Equals(Bytes other) => Span.SequenceEqual(other.Span);

    /// <inheritdoc/>
    public override bool Equals(object? obj) => obj is Bytes other && Equals(other);

    /// <summary>Not seeded, so that runs are repeatable.</summary>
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

    /// <summary>Decodes the content as UTF-8. A string that was stored is returned unchanged.</summary>
    /// <remarks>Bytes that are not valid UTF-8 become U+FFFD. Use <see cref="Span"/> for binary data.</remarks>
    public string ToStringUtf8() => Encoding.UTF8.GetString(Span);

    /// <summary>
    /// Returns the text unchanged if the content is valid UTF-8; otherwise <see cref="ToEscapedString"/>.
    /// </summary>
    public override string ToString() => System.Text.Unicode.Utf8.IsValid(Span) ? ToStringUtf8() : ToEscapedString();

    /// <summary>
    /// Formats the content for a log, on one line. Control characters, invisible formatting characters and bytes that
    /// are not valid UTF-8 become <c>\x</c> escapes.
    /// </summary>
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
