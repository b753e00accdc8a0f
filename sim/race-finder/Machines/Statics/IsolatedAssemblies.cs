using Vigil.Sim.Engine;

namespace Vigil.Sim.RaceFinder;

/// <summary>Selects the assemblies whose static fields each simulated process has for itself.</summary>
/// <param name="tests">The path of the test assembly.</param>
internal sealed class IsolatedAssemblies(string tests)
{
    /// <summary>
    /// The beginnings of the names of the platform's packages. The shared frameworks use their static objects, and
    /// their static fields are mostly caches that take long to fill.
    /// </summary>
    private static readonly string[] Platform = ["System", "Microsoft", "Grpc", "Google", "FSharp", "SQLitePCLRaw"];

    private readonly HashSet<string> _projects = TestLoadContext.ProjectsOf(tests);

    /// <summary>Whether the assembly with a name is isolated.</summary>
    /// <remarks>Vigil's own libraries keep their state in instances, and the simulator shares some of them.</remarks>
    public bool Contains(string name) => name == Path.GetFileNameWithoutExtension(tests)
        || (name.Split('.')[0] is var vendor and not ("Vigil" or "vigil")
            && (_projects.Contains(name) || (!Platform.Contains(vendor) && !TestFrameworks.Contain(name)))
            && File.Exists(Path.Combine(Path.GetDirectoryName(tests) ?? "", $"{name}.dll")));
}
