using System.Reflection;

namespace Vigil.Sim.Sweeps;

/// <summary>Identifies builds, because the results of a seed only apply to the build that produced them.</summary>
internal static class BuildFingerprint
{
    private const string Ours = "Vigil.";

    /// <summary>
    /// The module version ID of each assembly that executions run, by name. The compiler derives it from the sources,
    /// so copies of a build have equal IDs on every machine.
    /// </summary>
    public static SortedDictionary<string, string> OfThisBuild()
    {
        var versions = new SortedDictionary<string, string>(StringComparer.Ordinal);
        Collect(typeof(BuildFingerprint).Assembly, versions);
        return versions;
    }

    private static void Collect(Assembly assembly, SortedDictionary<string, string> versions)
    {
        if (assembly.GetName().Name is not { } name
            || !versions.TryAdd(name, assembly.ManifestModule.ModuleVersionId.ToString()))
        {
            return;
        }

        foreach (var reference in assembly.GetReferencedAssemblies())
        {
            if (reference.Name?.StartsWith(Ours, StringComparison.Ordinal) == true)
            {
                Collect(Assembly.Load(reference), versions);
            }
        }
    }
}
