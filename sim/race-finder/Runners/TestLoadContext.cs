using System.Reflection;
using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using System.Runtime.Loader;
using System.Text.Json;
using Vigil.Sim.Engine;

namespace Vigil.Sim.RaceFinder;

/// <summary>
/// Loads a test assembly with the dependencies that the host of .NET would give it, whichever the simulator has.
/// </summary>
/// <param name="path">The path of the test assembly.</param>
/// <param name="copies">Instruments assemblies to report the use of fields.</param>
/// <param name="isInstrumented">Returns whether to instrument an assembly, by its name.</param>
/// <param name="lasting">
/// If it is loaded for a single execution and unloaded after it, the context that has its test framework; else null.
/// </param>
internal sealed class TestLoadContext(
    string path, InstrumentedCopies copies, Func<string, bool> isInstrumented, TestLoadContext? lasting = null)
    : AssemblyLoadContext("tests", isCollectible: lasting is not null)
{
    /// <summary>The beginning of the names of the simulation's assemblies.</summary>
    private const string Simulation = "Vigil.Simulation";

    private static readonly string? BaseFolder = Path.GetDirectoryName(typeof(object).Assembly.Location);

    /// <summary>The folders of the shared frameworks of this process.</summary>
    public static readonly IReadOnlyList<string> Frameworks =
    [
        .. $"{AppContext.GetData("APP_CONTEXT_DEPS_FILES")}".Split(';').Select(Path.GetDirectoryName).OfType<string>()
            .Where(static folder => Directory.GetParent(folder)?.Parent?.Name == "shared"),
    ];

    /// <summary>Parts of the base library that are searched like packages: no other part uses their types.</summary>
    private static readonly string[] Libraries = ["System.Threading.Channels", "System.Threading.Tasks.Dataflow"];

    /// <summary>Never unloaded: their proxies can't be, and compiling them again takes half a second.</summary>
    private static readonly string[] Runners =
    [
        "xunit.abstractions", "xunit.assert", "xunit.core", "xunit.execution.dotnet", "xunit.v3.assert",
        "xunit.v3.common", "xunit.v3.core", "nunit.framework", "Microsoft.VisualStudio.TestPlatform.ObjectModel",
    ];

    private static readonly string[] Infrastructure =
        ["Microsoft.Extensions.Logging", "Microsoft.Extensions.DependencyInjection"];

    private readonly AssemblyDependencyResolver _resolver = new(path);
    private readonly HashSet<string> _projects = ProjectsOf(path);
    private readonly EtcdAssemblies _etcd = new(path);
    private bool _sharesFrameworks;
    private bool _usesDefault;

    /// <summary>The path of the test assembly as it was built.</summary>
    public string TestsPath => path;

    /// <summary>Whether an assembly is the test's own, or one of the projects that it was built with.</summary>
    public static bool IsOwn(Assembly assembly) =>
        GetLoadContext(assembly) is TestLoadContext context
            && context._projects.Contains(assembly.GetName().Name ?? "");

    /// <summary>Whether the assembly with a name is <see cref="CodeOwner.Infrastructure"/>.</summary>
    public static bool IsInfrastructure(string name) =>
        Array.Exists(Infrastructure, one => name.StartsWith(one, StringComparison.Ordinal));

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

        projects.RemoveWhere(static name => $"{name}.".StartsWith($"{Simulation}.", StringComparison.Ordinal));
        return projects;
    }

    /// <summary>Whether the code of any project of a test assembly uses another assembly.</summary>
    public static bool ProjectsReference(string path, string assembly) => ProjectsOf(path)
        .Select(project => Path.Combine(Path.GetDirectoryName(path) ?? "", $"{project}.dll")).Where(File.Exists)
        .Any(file => References(file, assembly));

    /// <summary>Whether the code in a file uses an assembly.</summary>
    public static bool References(string file, string assembly)
    {
        using var image = new PEReader(File.OpenRead(file));
        var metadata = image.GetMetadataReader();
        return metadata.AssemblyReferences.Any(
            reference => metadata.StringComparer.Equals(metadata.GetAssemblyReference(reference).Name, assembly));
    }

    /// <summary>Loads a program of the tests again, with all that it needs except the shared frameworks.</summary>
    public Assembly LoadAgain(Assembly program) =>
        new TestLoadContext(path, copies, isInstrumented, lasting: this) { _sharesFrameworks = true }
            .LoadFromAssemblyName(program.GetName());

    /// <summary>Loads all further assemblies into the default context, as the host of a test framework does.</summary>
    public void UseDefaultContext()
    {
        _usesDefault = true;
        Default.Resolving += (_, name) => Beside(name) is { } file ? Default.LoadFromAssemblyPath(file) : null;
        Default.ResolvingUnmanagedDll += (_, name) => LoadUnmanagedDll(name);
    }

    /// <summary>Loads the test assembly itself.</summary>
    public Assembly LoadTests() => _usesDefault ? Default.LoadFromAssemblyPath(path) : LoadFile(path);

    /// <summary>Loads a dependency of the tests; null if they don't have it.</summary>
    public Assembly? Find(string name) =>
        Beside(new AssemblyName(name)) is null ? null : LoadFromAssemblyName(new AssemblyName(name));

    /// <remarks>
    /// Of an assembly beside the tests and one in a framework, the later version wins. ASP.NET Core is loaded here too,
    /// so that it uses the same versions as the tests.
    /// </remarks>
    protected override Assembly? Load(AssemblyName assemblyName)
    {
        if (_usesDefault)
        {
            return null;
        }

        var name = assemblyName.Name ?? "";
        var shared = Frameworks.Select(folder => Path.Combine(folder, $"{name}.dll")).FirstOrDefault(File.Exists);
        if (lasting is not null && (Runners.Contains(name) || (_sharesFrameworks && shared is not null)))
        {
            return lasting.LoadFromAssemblyName(assemblyName);
        }

        // The tests share the simulator's assemblies, because both must use the same types.
        var local = CodeNames.IsSimulator(name) || _etcd.IsShared(name) ? null : Beside(assemblyName);
        return local is not null && (shared is null || LaterAssemblies.Replaces(local, InUse(shared)))
            ? LoadFile(local)
            : shared is not null
                && (Path.GetDirectoryName(shared) != BaseFolder || (Libraries.Contains(name) && isInstrumented(name)))
            ? LoadFile(shared)
            : null;
    }

    protected override nint LoadUnmanagedDll(string unmanagedDllName) =>
        _resolver.ResolveUnmanagedDllToPath(unmanagedDllName) is { } file ? LoadUnmanagedDllFromPath(file) : 0;

    /// <summary>A part of the base library may be one of the <see cref="LaterAssemblies"/> already.</summary>
    private static string InUse(string shared) =>
        Path.GetDirectoryName(shared) == BaseFolder && Path.GetFileNameWithoutExtension(shared) is var name
        && !Libraries.Contains(name)
            ? Default.LoadFromAssemblyName(new AssemblyName(name)).Location
            : shared;

    /// <summary>The host of tests also looks in their folder, where adapters are copied without being listed.</summary>
    private string? Beside(AssemblyName name) => _resolver.ResolveAssemblyToPath(name)
        ?? (Path.Combine(Path.GetDirectoryName(path) ?? "", $"{name.Name}.dll") is var file && File.Exists(file)
            ? file
            : null);

    private Assembly LoadFile(string file)
    {
        var name = Path.GetFileNameWithoutExtension(file);
        var reportsUses = isInstrumented(name);
        if ((reportsUses || copies.Isolated?.Contains(name) == true)
            && !_etcd.IsServer(name) && !name.EndsWith(".resources", StringComparison.Ordinal))
        {
            var owner = name == Path.GetFileNameWithoutExtension(path) ? CodeOwner.Tests
                : _projects.Contains(name) ? CodeOwner.Project
                : IsInfrastructure(name) ? CodeOwner.Infrastructure
                : CodeOwner.Package;
            ControlledThread.RunInside(() => file = Watchdog.Excuse(() => copies.Of(file, owner, reportsUses)));
        }

        return LoadFromAssemblyPath(file);
    }
}
