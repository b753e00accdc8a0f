using System.Globalization;

namespace Vigil.Sim.Engine;

/// <summary>Parses seeds as users type them, and formats them.</summary>
internal static class Seeds
{
    /// <summary>The word that asks for a random seed.</summary>
    public const string Fresh = "fresh";

    /// <summary>Formats a seed as <c>0x2a</c>.</summary>
    public static string Format(ulong seed) => $"0x{seed:x}";

    /// <summary>Reads <c>0x2a</c> or <c>42</c>.</summary>
    public static bool TryParse(string text, out ulong seed) =>
        text.StartsWith("0x", StringComparison.OrdinalIgnoreCase)
            ? ulong.TryParse(text.AsSpan(2), NumberStyles.HexNumber, CultureInfo.InvariantCulture, out seed)
            : ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out seed);
}
