using System.Reflection;
using System.Runtime.Loader;
using System.Text.Json;
using Vigil.Sim.Control.Instrumentation;
using Vigil.Sim.Control.Races;

namespace Vigil.Sim.Control.Tests;

/// <summary>
/// Loads a test assembly with the versions of its dependencies that it was built with, whichever the simulator has.
/// </summary>
/// <param name="path">The path of the test assembly.</param>
/// <param name="findsRaces">
/// True to instrument it, and the other projects that it was built with, to report the use of fields.
/// </param>
/// <param name="racesIn">The package assemblies to instrument too.</param>
/// <param name="resetsStatics">True if it is loaded for a single execution, and must be unloaded after it.</param>
internal sealed class TestLoadContext(
    string path, bool findsRaces, IReadOnlyList<string> racesIn, bool resetsStatics)
    : AssemblyLoadContext("tests", isCollectible: resetsStatics)
{
    /// <summary>The assembly that the tests share with the simulator, because both must use the same types.</summary>
    private const string Shared = "Vigil.Simulation";

    /// <summary>
    /// Whether instrumented code also reports operations that don't report what they touch. Set before the first
    /// assembly is loaded.
    /// </summary>
    public static bool TellsAll { get; set; }

    /// <summary>The instrumented assemblies, since an assembly may be loaded many times.</summary>
    private static readonly Dictionary<string, (MemoryStream Assembly, MemoryStream? Symbols)> Written =
        new(StringComparer.Ordinal);

    private readonly AssemblyDependencyResolver _resolver = new(path);
    private readonly HashSet<string> _rewritten = findsRaces ? [.. ProjectsOf(path), .. racesIn] : [];

    /// <summary>Loads the test assembly itself.</summary>
    public Assembly LoadTests()
    {
        if (TellsAll)
        {
            InstrumentedCode.Add(_rewritten.Where(static name => name != Shared));
        }

        return LoadFile(path);
    }

    protected override Assembly? Load(AssemblyName assemblyName) =>
        assemblyName.Name != Shared && _resolver.ResolveAssemblyToPath(assemblyName) is { } file
            ? LoadFile(file)
            : null;

    protected override nint LoadUnmanagedDll(string unmanagedDllName) =>
        _resolver.ResolveUnmanagedDllToPath(unmanagedDllName) is { } file ? LoadUnmanagedDllFromPath(file) : 0;

    private Assembly LoadFile(string file)
    {
        if (!_rewritten.Contains(Path.GetFileNameWithoutExtension(file)))
        {
            return LoadFromAssemblyPath(file);
        }

        if (!Written.TryGetValue(file, out var written))
        {
            Written[file] = written = SharedUseWriter.Rewrite(file, TellsAll);
        }

        written.Assembly.Position = 0;
        written.Symbols?.Position = 0;
        return LoadFromStream(written.Assembly, written.Symbols);
    }

    /// <summary>
    /// The projects in the assembly's list of dependencies; only the assembly itself if it has no such list.
    /// </summary>
    private static HashSet<string> ProjectsOf(string path)
    {
        HashSet<string> projects = [Path.GetFileNameWithoutExtension(path)];
        var list = Path.ChangeExtension(path, ".deps.json");
        if (File.Exists(list))
        {
            using var document = JsonDocument.Parse(File.ReadAllText(list));
            projects.UnionWith(document.RootElement.GetProperty("libraries").EnumerateObject()
                .Where(static one => one.Value.GetProperty("type").ValueEquals("project"))
                .Select(static one => one.Name.Split('/')[0]));
        }

        return projects;
    }
}
