using System.Reflection;
using System.Runtime.Loader;
using System.Text.Json;
using Vigil.Sim.Control.Races;
using Vigil.Sim.Testing.Hosting;

namespace Vigil.Sim.Control.Tests;

/// <summary>
/// Loads a test assembly with the versions of its dependencies that it was built with, whichever the simulator has.
/// </summary>
/// <param name="path">The path of the test assembly.</param>
/// <param name="copies">Instruments assemblies to report the use of fields.</param>
/// <param name="isInstrumented">Returns whether to instrument an assembly, by its name.</param>
/// <param name="isCollectible">True if it is loaded for a single execution, and must be unloaded after it.</param>
internal sealed class TestLoadContext(
    string path, InstrumentedCopies copies, Func<string, bool> isInstrumented, bool isCollectible)
    : AssemblyLoadContext("tests", isCollectible)
{
    /// <summary>The assembly that the tests share with the simulator, because both must use the same types.</summary>
    public const string Shared = "Vigil.Simulation";

    private readonly AssemblyDependencyResolver _resolver = new(path);
    private readonly HashSet<string> _projects = ProjectsOf(path);

    /// <summary>Whether an assembly is the test's own, or one of the projects that it was built with.</summary>
    public static bool IsOwn(Assembly assembly) =>
        GetLoadContext(assembly) is TestLoadContext context
            && context._projects.Contains(assembly.GetName().Name ?? "");

    /// <summary>
    /// The assemblies of the projects in a test's list of dependencies; only the test's own if it has no such list.
    /// </summary>
    public static HashSet<string> ProjectsOf(string path)
    {
        HashSet<string> projects = [Path.GetFileNameWithoutExtension(path)];
        var list = Path.ChangeExtension(path, ".deps.json");
        if (File.Exists(list))
        {
            using var document = JsonDocument.Parse(File.ReadAllText(list));
            var libraries = document.RootElement.GetProperty("libraries");
            projects.UnionWith(
                from target in document.RootElement.GetProperty("targets").EnumerateObject()
                from library in target.Value.EnumerateObject()
                where libraries.GetProperty(library.Name).GetProperty("type").ValueEquals("project")
                    && library.Value.TryGetProperty("runtime", out _)
                from file in library.Value.GetProperty("runtime").EnumerateObject()
                select Path.GetFileNameWithoutExtension(file.Name));
        }

        projects.Remove(Shared);
        return projects;
    }

    /// <summary>Loads the test assembly itself.</summary>
    public Assembly LoadTests() => LoadFile(path);

    protected override Assembly? Load(AssemblyName assemblyName) =>
        assemblyName.Name != Shared && _resolver.ResolveAssemblyToPath(assemblyName) is { } file
            ? LoadFile(file)
            : null;

    protected override nint LoadUnmanagedDll(string unmanagedDllName) =>
        _resolver.ResolveUnmanagedDllToPath(unmanagedDllName) is { } file ? LoadUnmanagedDllFromPath(file) : 0;

    private Assembly LoadFile(string file)
    {
        var name = Path.GetFileNameWithoutExtension(file);
        if (isInstrumented(name) && !name.EndsWith(".resources", StringComparison.Ordinal))
        {
            ControlledThread.RunInside(() => file = Watchdog.Excuse(() => copies.Of(file, _projects.Contains(name))));
        }

        return LoadFromAssemblyPath(file);
    }
}
