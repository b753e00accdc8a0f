using System.Buffers;
using System.Text;

namespace Vigil.Api;

/// <summary>Distinguishes the claims to a lock or an election from other keys that begin with its name.</summary>
/// <remarks>
/// A claim has a lease. Its key is the name, a slash and the lease's ID in hexadecimal, and Vigil's client appends a
/// hyphen and a number. Some of etcd's clients use another long number instead, such as a timestamp or an earlier
/// lease's ID. Such a key also counts, because ignoring a claim would allow two owners.
/// </remarks>
internal static class ClaimKeys
{
    /// <summary>The factor by which a read's limit grows while other keys fill the response.</summary>
    public const int LimitGrowth = 16;

    private const int MinGeneratedDigits = 15;
    private const int MaxGeneratedDigits = 19;

    private static readonly SearchValues<byte> HexDigits = SearchValues.Create("0123456789abcdef"u8);

    /// <summary>Formats a lease's ID. As in Go, a negative number is written with a sign.</summary>
    public static byte[] FormatLease(long lease) =>
        Encoding.ASCII.GetBytes($"{(lease < 0 ? "-" : "")}{Int128.Abs(lease):x}");

    /// <summary>Whether a key is a claim.</summary>
    /// <param name="prefix">The name and a slash.</param>
    /// <param name="key">The key.</param>
    /// <param name="lease">The key's lease. etcd 3.7 omits it from a read that asks only for keys.</param>
    public static bool IsClaim(ReadOnlySpan<byte> prefix, ReadOnlySpan<byte> key, long lease)
    {
        if (lease == 0 || !key.StartsWith(prefix))
        {
            return false;
        }

        var suffix = key[prefix.Length..];
        var id = suffix.LastIndexOf((byte)'-') is > 0 and var hyphen && IsHex(suffix[(hyphen + 1)..])
            ? suffix[..hyphen]
            : suffix;
        return id.SequenceEqual(FormatLease(lease))
            || (id.Length is >= MinGeneratedDigits and <= MaxGeneratedDigits && IsHex(id));
    }

    /// <summary>Whether text is a number in lowercase hexadecimal.</summary>
    public static bool IsHex(ReadOnlySpan<byte> text) => !text.IsEmpty && !text.ContainsAnyExcept(HexDigits);
}
