using System.Text;

namespace Vigil.Seams;

/// <summary>Converts between strings and UTF-8, and rejects what can't be converted without loss.</summary>
internal static class Utf8Text
{
    private static readonly UTF8Encoding Strict =
        new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    /// <exception cref="EncoderFallbackException">The string contains a lone surrogate.</exception>
    public static byte[] Encode(string text)
    {
        try
        {
            return Strict.GetBytes(text);
        }
        catch (EncoderFallbackException e)
        {
            throw new EncoderFallbackException(
                $"The string has the lone surrogate U+{(int)e.CharUnknown:X4} at index {e.Index}, which UTF-8 can't"
                + " represent. Don't split a surrogate pair, and pass binary data as bytes.",
                e);
        }
    }

    /// <param name="bytes">The bytes.</param>
    /// <param name="key">The key whose value they are, for the error message; null if it is unknown.</param>
    /// <exception cref="DecoderFallbackException">The bytes are not valid UTF-8.</exception>
    public static string Decode(ReadOnlySpan<byte> bytes, string? key = null)
    {
        try
        {
            return Strict.GetString(bytes);
        }
        catch (DecoderFallbackException e)
        {
            throw new DecoderFallbackException(
                $"{(key is null ? "The data" : $"The value of the key '{key}'")} is not valid UTF-8 at byte"
                + $" {e.Index} (0x{Convert.ToHexString(e.BytesUnknown ?? [])}). Read it as bytes.",
                e.BytesUnknown,
                e.Index);
        }
    }
}
