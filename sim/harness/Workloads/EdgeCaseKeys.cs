using Vigil.Model;

namespace Vigil.Sim.Harness;

/// <summary>
/// Edge-case keys and range ends: <c>0x00</c> and keys that start with it, which programs confuse with no key or all
/// keys, and <c>0xff</c>, which has no prefix end. Also keys with special characters.
/// </summary>
internal static class EdgeCaseKeys
{
    /// <summary>The number of the first key with characters that SQL, patterns or paths treat specially.</summary>
    public const int FirstSpecial = 100;

    /// <summary>Each would match another key, or fail, in a query that doesn't escape it.</summary>
    private static readonly Blob[] Special =
    [
        .. ((string[])["_", "%", "a", "A", ".", "*", "?", "[a]", "\\", "'", " ", "/", "//", "/a", "/../k1a", ""])
            .Select(static suffix => Blob.Utf8($"k1{suffix}")),
    ];

    private static readonly Blob[] Keys = [Blob.Wrap([0]), Blob.Wrap([0, 0]), Blob.Wrap([0, 1]), Blob.Wrap([0xff])];

    /// <summary>The number of edge-case keys. They are numbered -1, -2 and so on.</summary>
    public static int Count => Keys.Length;

    /// <summary>The number of keys from <see cref="FirstSpecial"/> on.</summary>
    public static int SpecialCount => Special.Length;

    /// <summary>The key for a number; negative numbers are edge-case keys.</summary>
    public static Blob KeyOf(int key) =>
        key < 0 ? Keys[-1 - key] : key >= FirstSpecial ? Special[key - FirstSpecial] : Blob.Utf8($"k{key}");

    /// <summary>
    /// The range of neighboring keys from one on. The range of an edge-case key ends at the next one; for the first
    /// and the last that is <c>0x00</c>, which means all keys from there on. A special key is the prefix of its range.
    /// </summary>
    public static KeyRange RangeOf(int key, int count) =>
        count <= 1 ? KeyRange.Of(KeyOf(key))
        : key >= FirstSpecial ? KeyRange.Prefix(KeyOf(key))
        : key is -1 || key == -Count ? KeyRange.From(KeyOf(key))
        : key < 0 ? new KeyRange(KeyOf(key), KeyOf(key - 1))
        : new KeyRange(KeyOf(key), KeyOf(key + count));
}
