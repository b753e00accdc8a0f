namespace Vigil.Sim.Mutants;

/// <summary>A change of the sources that is activated by its number.</summary>
/// <param name="Id">The number, from 1. Numbers may be missing where changes did not compile.</param>
/// <param name="Key">
/// An identifier that is stable when surrounding lines change: a hash of the file, member, kind and text, and of the
/// index among identical changes.
/// </param>
/// <param name="Project">The name of its assembly.</param>
/// <param name="File">The file path, relative to the repository root.</param>
/// <param name="Line">The line of the changed text, from 1.</param>
/// <param name="Column">The column of the changed text, from 1.</param>
/// <param name="Member">The method, property or constructor, with its type.</param>
/// <param name="Kind">The kind of change, as named by its operator.</param>
/// <param name="Before">The original text on one line.</param>
/// <param name="After">The replacement; empty for a deletion.</param>
internal sealed record Mutant(
    int Id,
    string Key,
    string Project,
    string File,
    int Line,
    int Column,
    string Member,
    string Kind,
    string Before,
    string After)
{
    /// <summary>Whether the change affects the synchronization of threads.</summary>
    public bool IsConcurrency { get; init; }
}
