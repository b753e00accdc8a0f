using Vigil.Model;

namespace Vigil.Sim.Harness;

/// <summary>
/// Edge-case keys and range ends: <c>0x00</c> and keys that start with it, which programs confuse with no key or all
/// keys, and <c>0xff</c>, which has no prefix end.
/// </summary>
internal static class EdgeCaseKeys
{
    private static readonly Blob[] Keys = [Blob.Wrap([0]), Blob.Wrap([0, 0]), Blob.Wrap([0, 1]), Blob.Wrap([0xff])];

    /// <summary>The number of edge-case keys. They are numbered -1, -2 and so on.</summary>
    public static int Count => Keys.Length;

    /// <summary>The key for a number; negative numbers are edge-case keys.</summary>
    public static Blob KeyOf(int key) => key < 0 ? Keys[-1 - key] : Blob.Utf8($"k{key}");

    /// <summary>
    /// The range of neighboring keys from one on. The range of an edge-case key ends at the next one; for the first
    /// and the last that is <c>0x00</c>, which means all keys from there on.
    /// </summary>
    public static KeyRange RangeOf(int key, int count) =>
        count <= 1 ? KeyRange.Of(KeyOf(key))
        : key is -1 || key == -Count ? KeyRange.From(KeyOf(key))
        : key < 0 ? new KeyRange(KeyOf(key), KeyOf(key - 1))
        : new KeyRange(KeyOf(key), KeyOf(key + count));
}
