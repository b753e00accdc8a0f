namespace Vigil.Sim.Mutants;

/// <summary>The patches of a repository, sorted into usable and stale patches.</summary>
internal sealed class PatchSet
{
    private readonly string _folder;
    private readonly List<BugPatch> _usable = [];
    private readonly List<BugPatch> _moved = [];
    private readonly SortedDictionary<string, string> _rejected = new(StringComparer.Ordinal);

    /// <summary>Reads the patches and the sources of some projects.</summary>
    /// <param name="root">The root of the repository.</param>
    /// <param name="projects">The projects that patches may change.</param>
    public PatchSet(string root, IEnumerable<SourceProject> projects)
    {
        _folder = Path.Combine(root, "sim", "mutants", "patches");
        Sources = projects
            .SelectMany(project => project.Sources(root).Select(path => $"{project.Folder}/{path}"))
            .ToDictionary(path => path, path => File.ReadAllText(Path.Combine(root, path)).ReplaceLineEndings("\n"));
        foreach (var file in Directory.EnumerateFiles(_folder, "*.patch").Order(StringComparer.Ordinal))
        {
            Add(Path.GetFileNameWithoutExtension(file), File.ReadAllText(file));
        }
    }

    /// <summary>The text of every source file, by its path in the repository.</summary>
    public IReadOnlyDictionary<string, string> Sources { get; }

    /// <summary>The patches that apply, by name. Patches whose lines have moved are included.</summary>
    public IReadOnlyList<BugPatch> Usable => _usable;

    /// <summary>One line for each patch file that can't be used, with the cause and the remedy.</summary>
    public IEnumerable<string> Stale =>
        [.. _rejected.Select(static patch => $"{patch.Key}.patch: {patch.Value} Write the patch again.")];

    /// <summary>Removes a patch from <see cref="Usable"/>.</summary>
    public void Reject(string name, string cause)
    {
        _usable.RemoveAll(patch => patch.Name == name);
        _moved.RemoveAll(patch => patch.Name == name);
        _rejected[name] = cause;
    }

    /// <summary>Rewrites the files of the patches whose lines have moved.</summary>
    /// <returns>The names of the rewritten patches.</returns>
    public IReadOnlyList<string> Refresh()
    {
        var refreshed = _moved.ConvertAll(static patch => patch.Name);
        foreach (var patch in _moved)
        {
            File.WriteAllText(Path.Combine(_folder, $"{patch.Name}.patch"), patch.Write());
        }

        _moved.Clear();
        return refreshed;
    }

    private void Add(string name, string text)
    {
        try
        {
            var stored = BugPatch.Parse(name, text);
            var current = PatchRelocation.Relocate(stored, Sources);
            _usable.Add(current);
            if (current.Write() != stored.Write())
            {
                _moved.Add(current);
            }
        }
        catch (FormatException e)
        {
            Reject(name, e.Message);
        }
    }
}
