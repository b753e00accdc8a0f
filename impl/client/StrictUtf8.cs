using System.Text;
using Google.Protobuf;
using Vigil.Seams;

namespace Vigil.Client;

/// <summary>Applies <see cref="Utf8Text"/> to the fields of requests and responses.</summary>
internal static class StrictUtf8
{
    /// <exception cref="EncoderFallbackException">The text contains a lone surrogate.</exception>
    public static ByteString Encode(string text) => UnsafeByteOperations.UnsafeWrap(Utf8Text.Encode(text));

    /// <summary>Returns text that other code encodes, such as a string field of a request.</summary>
    /// <inheritdoc cref="Encode"/>
    public static string Checked(string text)
    {
        _ = Utf8Text.Encode(text);
        return text;
    }

    /// <exception cref="DecoderFallbackException">The value is not valid UTF-8.</exception>
    public static string DecodeValue(string key, ByteString value) => Utf8Text.Decode(value.Span, key);
}
