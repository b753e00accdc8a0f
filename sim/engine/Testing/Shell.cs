namespace Vigil.Sim.Engine;

/// <summary>Writes the words of commands so that bash, zsh, fish and PowerShell read them alike.</summary>
/// <remarks>On Windows, the words are also valid for cmd.exe where possible.</remarks>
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
#pragma warning disable RS0030 // The quoting of a printed command doesn't affect an execution.
        : OperatingSystem.IsWindows() && FitsDoubleQuotesOnWindows(text) ? $"\"{text}\""
#pragma warning restore RS0030

        // In single quotes, fish has escapes for a backslash and a quote, and PowerShell also ends at curly ones.
        : !text.Any("'‘’\n".Contains) && !HasEscape(text) ? $"'{text}'"
        : !text.Any("\"“”$`\\!\n".Contains) ? $"\"{text}\""
        : null;

    /// <summary>cmd.exe has no single quotes, and expands <c>%</c> in double quotes.</summary>
    private static bool FitsDoubleQuotesOnWindows(string text) => !text.Any("\"“”$`%!\n".Contains) && !HasEscape(text);

    /// <summary>Whether a backslash precedes another backslash or the closing quote.</summary>
    private static bool HasEscape(string text) => text.EndsWith('\\') || text.Contains(@"\\", StringComparison.Ordinal);
}
