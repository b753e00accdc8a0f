using System.Runtime.CompilerServices;

namespace Vigil.Replica;

/// <summary>
/// An interpolated string that is formatted only if its condition holds: rules are checked for every message, and
/// violations are rare.
/// </summary>
[InterpolatedStringHandler]
internal ref struct RefusalMessageHandler
{
    private DefaultInterpolatedStringHandler _text;

    /// <summary>Called by the compiler.</summary>
    public RefusalMessageHandler(int literalLength, int formattedCount, bool isWanted, out bool isWritten)
    {
        isWritten = isWanted;
        _text = isWanted ? new DefaultInterpolatedStringHandler(literalLength, formattedCount) : default;
    }

    /// <summary>The formatted text. Call it once, and only if the condition holds.</summary>
    public string Text => _text.ToStringAndClear();

    /// <summary>Called by the compiler.</summary>
    public void AppendLiteral(string value) => _text.AppendLiteral(value);

    /// <summary>Called by the compiler.</summary>
    public void AppendFormatted<T>(T value, string? format = null) => _text.AppendFormatted(value, format);
}
