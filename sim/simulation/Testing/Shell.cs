namespace Vigil.Sim.Testing;

/// <summary>Writes the words of commands so that bash, zsh, fish and PowerShell read them alike.</summary>
internal static class Shell
{
    /// <summary>A text as one word.</summary>
    /// <remarks>For a text that is not <see cref="IsPortable"/>, the word is that of bash and zsh.</remarks>
    public static string Quote(string text) =>
        QuoteAlike(text) ?? $"'{text.Replace("'", @"'\''", StringComparison.Ordinal)}'";

    /// <summary>Whether all those shells have the same word for a text.</summary>
    public static bool IsPortable(string text) => QuoteAlike(text) is not null;

    private static string? QuoteAlike(string text) =>
        text is [not '=', ..] && text.All(static c => char.IsAsciiLetterOrDigit(c) || "/:.-_+=".Contains(c)) ? text

        // In single quotes, fish has escapes for a backslash and a quote, and PowerShell also ends at curly ones.
        : !text.Any("'‘’\n".Contains) && !$"{text}\\".Contains(@"\\", StringComparison.Ordinal) ? $"'{text}'"
        : !text.Any("\"“”$`\\!\n".Contains) ? $"\"{text}\""
        : null;
}
