using System.Diagnostics.CodeAnalysis;
using System.Text;

namespace Vigil.Model;

/// <summary>An immutable sequence of bytes: a key or a value. The default is empty.</summary>
/// <remarks>Ordered like etcd's keys: bytewise, unsigned, with a prefix before any longer key.</remarks>
[SuppressMessage("Design", "CA1036", Justification = "Operators would invite comparing keys as numbers.")]
internal readonly struct Blob : IComparable<Blob>, IEquatable<Blob>
{
    /// <summary>The most bytes that <see cref="ToBrief"/> prints.</summary>
    private const int MaxBrief = 64;

    private readonly byte[]? _bytes;

    private Blob(byte[] bytes) => _bytes = bytes;

    /// <summary>No bytes. An empty key is not valid in a request; an empty value equals no value.</summary>
    public static Blob Empty => default;

    /// <summary>The bytes, read only.</summary>
    public ReadOnlySpan<byte> Span => _bytes;

    /// <summary>The number of bytes.</summary>
    public int Length => _bytes?.Length ?? 0;

    /// <summary>True when there are no bytes.</summary>
    public bool IsEmpty => Length == 0;

    /// <summary>Wraps the array without copying it; the caller must not modify it afterwards.</summary>
    public static Blob Wrap(byte[] bytes)
    {
        ArgumentNullException.ThrowIfNull(bytes);
        return new Blob(bytes);
    }

    /// <summary>The UTF-8 bytes of <paramref name="text"/>.</summary>
    public static Blob Utf8(string text) => new(Encoding.UTF8.GetBytes(text));

    /// <summary>Unsigned lexicographic order.</summary>
    public int CompareTo(Blob other) => Span.SequenceCompareTo(other.Span);

    /// <summary>Like <see cref="ToString"/>, but shortens long text and appends its length in bytes.</summary>
    public string ToBrief()
    {
        var text = ToString();
        return text.Length <= MaxBrief ? text : $"{text[..(MaxBrief / 2)]}… ({Span.Length} bytes)";
    }

    /// <summary>Equal bytes.</summary>
    public bool Equals(Blob other) => Span.SequenceEqual(other.Span);

    /// <inheritdoc/>
    public override bool Equals(object? obj) => obj is Blob other && Equals(other);

    /// <summary>FNV-1a over the bytes, the same in every process.</summary>
    public override int GetHashCode()
    {
        unchecked
        {
            var hash = 2166136261u;
            foreach (var b in Span)
            {
                hash = (hash ^ b) * 16777619u;
            }

            return (int)hash;
        }
    }

    /// <summary>The text when the bytes are printable UTF-8, else <c>0x</c> and the bytes in hex.</summary>
    public override string ToString()
    {
        var text = Encoding.UTF8.GetString(Span);
        foreach (var c in text)
        {
            if (char.IsControl(c) || c == '\uFFFD')
            {
                return "0x" + Convert.ToHexStringLower(Span);
            }
        }

        return text;
    }

    /// <summary>Equal bytes.</summary>
    public static bool operator ==(Blob left, Blob right) => left.Equals(right);

    /// <summary>Different bytes.</summary>
    public static bool operator !=(Blob left, Blob right) => !left.Equals(right);
}
