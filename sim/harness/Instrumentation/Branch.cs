using System.Globalization;

namespace Vigil.Sim.Harness;

/// <summary>A basic block of <c>impl</c>: instructions that are only entered at the first one.</summary>
/// <param name="File">The path of its source in the repository.</param>
/// <param name="Member">The name of its method or property.</param>
/// <param name="Lines">The lines of the statements that begin in it; empty for a part of an expression.</param>
internal sealed record Branch(string File, string Member, IReadOnlyList<int> Lines)
{
    /// <summary>Reads what <see cref="ToString"/> wrote.</summary>
    public static Branch Parse(string text)
    {
        var words = text.Split('\t', StringSplitOptions.RemoveEmptyEntries);
        var lines = words.Skip(2).Select(static line => int.Parse(line, CultureInfo.InvariantCulture));
        return new Branch(words[0], words[1], [.. lines]);
    }

    /// <inheritdoc/>
    public override string ToString() => $"{File}\t{Member}\t{string.Join('\t', Lines)}";
}
