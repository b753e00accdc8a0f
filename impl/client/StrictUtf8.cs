using System.Text;
using Google.Protobuf;

namespace Vigil.Client;

/// <summary>Converts between text and UTF-8, and rejects what the conversion would change.</summary>
internal static class StrictUtf8
{
    private static readonly UTF8Encoding Strict =
        new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    /// <exception cref="EncoderFallbackException">The text contains a lone surrogate.</exception>
    public static ByteString Encode(string text) => ByteString.CopyFrom(text, Strict);

    /// <summary>Returns text that other code encodes, such as a string field of a request.</summary>
    /// <inheritdoc cref="Encode"/>
    public static string Checked(string text)
    {
        _ = Strict.GetByteCount(text);
        return text;
    }

    /// <exception cref="DecoderFallbackException">The value is not valid UTF-8.</exception>
    public static string DecodeValue(string key, ByteString value)
    {
        try
        {
            return value.ToString(Strict);
        }
        catch (DecoderFallbackException e)
        {
            throw new DecoderFallbackException(
                $"The value of the key '{key}' is not valid UTF-8 at byte {e.Index}. Read its bytes with GetAsync.", e);
        }
    }
}
