using dnlib.DotNet;

namespace Vigil.Sim.RaceFinder;

/// <summary>The members of a struct that an access reads and writes. Different members don't race.</summary>
/// <param name="Text">
/// An entry for each member, separated by spaces: r or w, and then its path. The whole field has an empty path.
/// </param>
internal sealed record FieldParts(string Text)
{
    /// <summary>Whether any member is written.</summary>
    public bool Writes => Entries.Any(static entry => entry[0] == 'w');

    private string[] Entries => Text.Split(' ');

    /// <summary>A read of the member with a path.</summary>
    public static FieldParts Read(string path) => new($"r{path}");

    /// <summary>A write of the member with a path.</summary>
    public static FieldParts Write(string path) => new($"w{path}");

    /// <summary>The path of a field of the struct at another path.</summary>
    public static string PathOf(string outer, IField field) => $"{outer}{field.Name.String.Replace(' ', '_')}/";

    /// <summary>Combines accesses; null if there is none, or if any of them is null.</summary>
    public static FieldParts? Join(List<FieldParts?> all) => all is [] || all.Contains(null)
        ? null
        : new(string.Join(' ', all.OfType<FieldParts>().SelectMany(static parts => parts.Entries).Distinct()));

    /// <summary>The same accesses, to a struct that is the member with a path.</summary>
    public FieldParts Within(string path) => new(string.Join(' ', Entries.Select(entry => entry.Insert(1, path))));

    /// <summary>Whether one access writes a member that the other access uses.</summary>
    public bool ConflictsWith(FieldParts other) => Entries.Any(mine => other.Entries.Any(its =>
        (mine[0] == 'w' || its[0] == 'w')
        && (mine.AsSpan(1).StartsWith(its.AsSpan(1)) || its.AsSpan(1).StartsWith(mine.AsSpan(1)))));
}
