using System.Reflection;
using System.Runtime.Loader;

namespace Vigil.Sim.Harness;

/// <summary>
/// Loads this program again, with assemblies that have the deliberate bugs, or that record their branches. What ships
/// does neither.
/// </summary>
internal sealed class BugsLoadContext : AssemblyLoadContext
{
    private readonly string _bugs;
    private readonly Dictionary<string, byte[]> _instrumented = new(StringComparer.Ordinal);

    /// <param name="bugs">The folder of the assemblies with the bugs; that of the program for none.</param>
    /// <param name="recordsBranches">Whether to instrument the assemblies for the guided search.</param>
    public BugsLoadContext(string bugs, bool recordsBranches = false)
    {
        _bugs = bugs;
        var writer = new BranchWriter();
        foreach (var name in recordsBranches ? Branches.Assemblies : [])
        {
            _instrumented.Add(name, writer.Write(Path.Combine(bugs, $"{name}.dll")));
        }
    }

    /// <inheritdoc/>
    protected override Assembly? Load(AssemblyName assemblyName)
    {
        // All of Vigil is loaded again, since the rest of it refers to the changed assemblies.
        var name = assemblyName.Name ?? "";
        return !name.StartsWith("Vigil.", StringComparison.Ordinal) ? null
            : _instrumented.TryGetValue(name, out var copy) ? LoadFromStream(new MemoryStream(copy))
            : new[] { _bugs, AppContext.BaseDirectory }.Select(folder => Path.Combine(folder, $"{name}.dll"))
                .FirstOrDefault(Path.Exists) is { } file ? LoadFromAssemblyPath(file) : null;
    }
}
