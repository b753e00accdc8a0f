using System.Globalization;

namespace Vigil.Sim.Cli;

/// <summary>A mutant of the source code, as listed by the generator.</summary>
/// <param name="Id">Its number in the build, from 1.</param>
/// <param name="Key">A key that stays the same when lines move.</param>
/// <param name="Project">The name of its assembly.</param>
/// <param name="File">The file path, relative to the repository root.</param>
/// <param name="Line">The line number, from 1.</param>
/// <param name="Column">The column number, from 1.</param>
/// <param name="Member">The type and member that contain it.</param>
/// <param name="Kind">The kind of change.</param>
/// <param name="Before">The original text.</param>
/// <param name="After">The replacement; empty for a deletion.</param>
internal sealed record SourceMutant(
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

    /// <summary>The key as a number. Samples are drawn by it, so that they stay the same when lines move.</summary>
    public ulong Hash => ulong.Parse(Key, NumberStyles.HexNumber, CultureInfo.InvariantCulture);

    /// <summary>The short project name used on the command line, such as <c>core</c>.</summary>
    /// <remarks>The replica counts as a part of the server.</remarks>
    public string ShortProject =>
        Project == "Vigil.Replica" ? "server" : Project[(Project.LastIndexOf('.') + 1)..].ToLowerInvariant();
}
