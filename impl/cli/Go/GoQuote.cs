using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace Vigil.Cli.Go;

/// <summary>Quotes text like Go. Source: Go <c>strconv.Quote</c>, the verb <c>%q</c>.</summary>
internal static partial class GoQuote
{
    public static string Quote(string text) => Quote(ByteText.ToBytes(text).Span);

    /// <summary>Quotes bytes; those that are not valid UTF-8 are written as <c>\xff</c>.</summary>
    public static string Quote(ReadOnlySpan<byte> bytes)
    {
        var quoted = new StringBuilder("\"");
        while (!bytes.IsEmpty)
        {
            var status = Rune.DecodeFromUtf8(bytes, out var rune, out var used);
            if (status == System.Buffers.OperationStatus.Done)
            {
                Append(quoted, rune);
            }
            else
            {
                used = 1;
                quoted.Append(CultureInfo.InvariantCulture, $"\\x{bytes[0]:x2}");
            }

            bytes = bytes[used..];
        }

        return quoted.Append('"').ToString();
    }

    /// <summary>Replaces the escapes in a quoted text; <c>\xff</c> becomes a single byte.</summary>
    /// <param name="inner">The text between the quotes.</param>
    /// <returns>The text as <see cref="ByteText"/>.</returns>
    /// <exception cref="CliException">A backslash doesn't begin a valid escape.</exception>
    public static string Unquote(string inner) => Escape().Replace(inner, match => Unescape(match.Value));

    private static string Unescape(string escape) => (escape.Length, escape[1]) switch
    {
        (4, 'x') => $"{ByteText.Of((byte)Number(escape[2..], radix: 16))}",
        (4, _) => $"{ByteText.Of((byte)Number(escape[1..], radix: 8))}",
        (6 or 10, _) when Rune.TryCreate(Number(escape[2..], radix: 16), out var rune) => $"{rune}",
        (_, 'a') => "\a",
        (_, 'b') => "\b",
        (_, 'f') => "\f",
        (_, 'n') => "\n",
        (_, 'r') => "\r",
        (_, 't') => "\t",
        (_, 'v') => "\v",
        (_, '\\' or '"' or '\'') => escape[1..],
        _ => throw new CliException(
            $@"invalid escape {ByteText.Show(escape)} in double quotes; write \\ for a backslash",
            ExitCodes.InvalidInput),
    };

    private static int Number(string digits, int radix) => Convert.ToInt32(digits, radix);

    [GeneratedRegex(
        @"\\(?:x[0-9a-fA-F]{2}|u[0-9a-fA-F]{4}|U[0-9a-fA-F]{8}|[0-3][0-7]{2}|.)", RegexOptions.CultureInvariant)]
    private static partial Regex Escape();

    private static void Append(StringBuilder quoted, Rune rune) => quoted.Append(rune.Value switch
    {
        '"' => "\\\"",
        '\\' => @"\\",
        '\a' => @"\a",
        '\b' => @"\b",
        '\f' => @"\f",
        '\n' => @"\n",
        '\r' => @"\r",
        '\t' => @"\t",
        '\v' => @"\v",
        _ when IsPrintable(rune) => rune.ToString(),
        < 0x80 => $"\\x{rune.Value:x2}",
        < 0x10000 => $"\\u{rune.Value:x4}",
        _ => $"\\U{rune.Value:x8}",
    });

    private static bool IsPrintable(Rune rune) => rune.Value == ' ' || Rune.GetUnicodeCategory(rune) is not (
        UnicodeCategory.Control
        or UnicodeCategory.Format
        or UnicodeCategory.Surrogate
        or UnicodeCategory.PrivateUse
        or UnicodeCategory.OtherNotAssigned
        or UnicodeCategory.SpaceSeparator
        or UnicodeCategory.LineSeparator
        or UnicodeCategory.ParagraphSeparator);
}
