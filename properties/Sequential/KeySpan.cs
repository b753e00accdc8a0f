using Vigil.Model;
using Vigil.Properties.Store;

namespace Vigil.Properties.Sequential;

/// <summary>Consecutive keys, by their numbers.</summary>
internal sealed record KeySpan(int First, [property: Size] int Count)
{
    /// <summary>Whether the range also has all higher keys.</summary>
    public bool IsUnbounded { get; init; }

    /// <summary>Returns a key. Keys sort by their numbers, and one key in 64 is up to 4 KiB long.</summary>
    public static Blob KeyOf(int number)
    {
        var length = number % 64 == 63 ? 32 << (number / 64 % 8) : 0;
        return Blob.Utf8($"k{number:d5}".PadRight(length, '.'));
    }

    /// <summary>Returns the key at an offset, which wraps around in both directions.</summary>
    public Blob KeyAt(int offset) => KeyOf(First + (((offset % Count) + Count) % Count));

    public KeyRange ToRange() => this switch
    {
        { IsUnbounded: true } => KeyRange.From(KeyOf(First)),
        { Count: 1 } => KeyRange.Of(KeyOf(First)),
        _ => new KeyRange(KeyOf(First), KeyOf(First + Count)),
    };
}
