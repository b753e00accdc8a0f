namespace Vigil.Sim.Mutants;

/// <summary>A project whose sources are mutated.</summary>
/// <param name="Name">The name of its assembly.</param>
/// <param name="Folder">The directory relative to the repository root, with forward slashes.</param>
/// <param name="Left">
/// The directories and files to copy unchanged: production implementations of seams, which no simulation runs.
/// </param>
internal sealed record SourceProject(string Name, string Folder, params string[] Left)
{
    /// <summary>Receives the switch and is not mutated, because all other projects reference it.</summary>
    public static readonly SourceProject Seams = new("Vigil.Seams", "impl/seams", "");

    /// <summary>The mutated projects.</summary>
    public static readonly IReadOnlyList<SourceProject> All =
    [
        new("Vigil.Core", "impl/core"),
        new("Vigil.Raft", "impl/raft"),
        new("Vigil.Storage", "impl/storage", "Hosting/"),
        new("Vigil.Replica", "impl/replica", "Hosting/"),
        new("Vigil.Embedded", "impl/embedded", "Hosting/"),
        new("Vigil.Server", "impl/server", "Hosting/"),
        new("Vigil.Client", "impl/client", "Hosting/"),
    ];

    /// <summary>Whether a file is copied unchanged.</summary>
    /// <param name="path">The path relative to the project's directory, with forward slashes.</param>
    public bool CopiesUnchanged(string path) =>
        Left.Any(left => path.StartsWith(left, StringComparison.Ordinal));

    /// <summary>
    /// The project's source files, relative to its directory, with forward slashes and in ordinal order.
    /// </summary>
    public IReadOnlyList<string> Sources(string root)
    {
        var folder = Path.Combine(root, Folder);
        return
        [
            .. Directory.EnumerateFiles(folder, "*.cs", SearchOption.AllDirectories)
                .Select(file => Path.GetRelativePath(folder, file).Replace('\\', '/'))
                .Where(path => !path.StartsWith("obj/", StringComparison.Ordinal)
                    && !path.StartsWith("bin/", StringComparison.Ordinal))
                .Order(StringComparer.Ordinal),
        ];
    }
}
