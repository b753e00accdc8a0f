namespace Vigil.Server.Hosting.Gateway;

/// <summary>Describes syntax errors in JSON with etcd's texts, which are those of Go's library.</summary>
internal static class JsonFaults
{
    /// <summary>
    /// The maximum nesting depth, which bounds the stack of recursive parsers. Go's library allows 10,000.
    /// </summary>
    public const int MaxDepth = 64;

    private const string Digits = "0123456789";
    private const string Hex = "0123456789abcdefABCDEF";

    /// <summary>Describes the error in a text whose first value can't be parsed.</summary>
    public static string OfText(string text)
    {
        var at = 0;
        return Value(text, ref at, depth: 0) ?? "unexpected EOF";
    }

    /// <summary>
    /// Skips a value; returns the error or null. If the text ends early, <paramref name="at"/> is its length.
    /// </summary>
    private static string? Value(string text, ref int at, int depth)
    {
        switch (Next(text, ref at))
        {
            case null:
                return null;
            case '{' or '[' when depth == MaxDepth:
                return At(text, at, "exceeded max depth");
            case '{':
                return Items(text, ref at, depth + 1, '}', "object key:value pair");
            case '[':
                return Items(text, ref at, depth + 1, ']', "array element");
            case '"':
                return Quoted(text, ref at);
            case 't':
                return Literal(text, ref at, "true");
            case 'f':
                return Literal(text, ref at, "false");
            case 'n':
                return Literal(text, ref at, "null");
            case '-' or (>= '0' and <= '9'):
                return Number(text, ref at);
            default:
                return At(text, at, "looking for beginning of value");
        }
    }

    private static string? Items(string text, ref int at, int depth, char end, string what)
    {
        at++;
        for (var isFirst = true; Next(text, ref at) is { } next; isFirst = false)
        {
            if (next == end && isFirst)
            {
                at++;
                return null;
            }

            var fault = end == '}' ? Pair(text, ref at, depth) : Value(text, ref at, depth);
            if (fault is not null)
            {
                return fault;
            }

            switch (Next(text, ref at))
            {
                case null:
                    return null;
                case ',':
                    at++;
                    break;
                case var other when other == end:
                    at++;
                    return null;
                default:
                    return At(text, at, $"after {what}");
            }
        }

        return null;
    }

    private static string? Pair(string text, ref int at, int depth)
    {
        if (text[at] != '"')
        {
            return At(text, at, "looking for beginning of object key string");
        }

        if (Quoted(text, ref at) is { } fault)
        {
            return fault;
        }

        switch (Next(text, ref at))
        {
            case null:
                return null;
            case ':':
                at++;
                return Value(text, ref at, depth);
            default:
                return At(text, at, "after object key");
        }
    }

    private static string? Quoted(string text, ref int at)
    {
        for (at++; at < text.Length && text[at] != '"'; at++)
        {
            if (text[at] < ' ')
            {
                return At(text, at, "in string literal");
            }

            if (text[at] != '\\' || ++at == text.Length)
            {
                continue;
            }

            if (text[at] != 'u')
            {
                if (!"\"\\/bfnrt".Contains(text[at]))
                {
                    return At(text, at, "in string escape code");
                }

                continue;
            }

            for (var digits = 0; digits < 4 && at + 1 < text.Length; digits++)
            {
                if (!Hex.Contains(text[++at]))
                {
                    return At(text, at, "in \\u hexadecimal character escape");
                }
            }
        }

        at = Math.Min(at + 1, text.Length);
        return null;
    }

    private static string? Literal(string text, ref int at, string word)
    {
        for (var letter = 0; letter < word.Length && at < text.Length; letter++, at++)
        {
            if (text[at] != word[letter])
            {
                return At(text, at, $"in literal {word} (expecting '{word[letter]}')");
            }
        }

        return null;
    }

    private static string? Number(string text, ref int at)
    {
        at += text[at] == '-' ? 1 : 0;
        if (at < text.Length && !Digits.Contains(text[at]))
        {
            return At(text, at, "in numeric literal");
        }

        at = at < text.Length && text[at] == '0' ? at + 1 : Pass(text, at);
        if (at < text.Length && text[at] == '.')
        {
            at++;
            if (at < text.Length && !Digits.Contains(text[at]))
            {
                return At(text, at, "after decimal point in numeric literal");
            }

            at = Pass(text, at);
        }

        if (at < text.Length && text[at] is 'e' or 'E')
        {
            at++;
            at += at < text.Length && text[at] is '+' or '-' ? 1 : 0;
            if (at < text.Length && !Digits.Contains(text[at]))
            {
                return At(text, at, "in exponent of numeric literal");
            }

            at = Pass(text, at);
        }

        return null;
    }

    private static int Pass(string text, int at)
    {
        while (at < text.Length && Digits.Contains(text[at]))
        {
            at++;
        }

        return at;
    }

    /// <summary>Skips white space; returns the next character, or null at the end.</summary>
    private static char? Next(string text, ref int at)
    {
        while (at < text.Length && text[at] is ' ' or '\t' or '\r' or '\n')
        {
            at++;
        }

        return at < text.Length ? text[at] : null;
    }

    private static string At(string text, int at, string where) => $"invalid character {Quote(text[at])} {where}";

    private static string Quote(char letter) => letter switch
    {
        '\'' => @"'\''",
        '\n' => @"'\n'",
        '\r' => @"'\r'",
        '\t' => @"'\t'",
        '\\' => @"'\\'",
        < ' ' => $@"'\x{(int)letter:x2}'",
        _ => $"'{letter}'",
    };
}
