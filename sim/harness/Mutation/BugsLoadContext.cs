using System.Reflection;
using System.Runtime.Loader;

namespace Vigil.Sim.Harness.Mutation;

/// <summary>Loads this program again, with the assemblies that have the deliberate bugs. What ships has none.</summary>
/// <param name="bugs">The folder of those assemblies.</param>
internal sealed class BugsLoadContext(string bugs) : AssemblyLoadContext
{
    /// <inheritdoc/>
    protected override Assembly? Load(AssemblyName assemblyName)
    {
        // All of Vigil is loaded again, since the rest of it refers to the assemblies with the bugs.
        var name = $"{assemblyName.Name}.dll";
        return assemblyName.Name?.StartsWith("Vigil.", StringComparison.Ordinal) != true ? null
            : new[] { Path.Combine(bugs, name), Path.Combine(AppContext.BaseDirectory, name) }
                .FirstOrDefault(Path.Exists) is { } file ? LoadFromAssemblyPath(file) : null;
    }
}
