using dnlib.DotNet;

namespace Vigil.Sim.RaceFinder;

/// <summary>Opens the assemblies that an instrumented assembly references, to look up their types and fields.</summary>
/// <param name="folders">The folders to search after the base library, in order.</param>
internal sealed class ReferenceResolver(IEnumerable<string> folders) : IAssemblyResolver
{
    private static readonly string BaseLibrary = Path.GetDirectoryName(typeof(object).Assembly.Location) ?? "";

    private readonly string[] _folders = [BaseLibrary, .. folders];
    private readonly Dictionary<string, AssemblyDef?> _opened = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>Creates the context for loading a module whose references this instance resolves.</summary>
    /// <remarks>Each module has its own context, so that its cached references are released with it.</remarks>
    public ModuleContext CreateContext() => new(this, new CachingTypeResolver(this));

    /// <summary>Whether a type belongs to .NET's base library, whose code is not instrumented.</summary>
    public static bool IsInBaseLibrary(TypeDef type) =>
        Path.GetDirectoryName(type.Module.Location.AsSpan()).SequenceEqual(BaseLibrary);

    /// <inheritdoc/>
    public AssemblyDef? Resolve(IAssembly assembly, ModuleDef sourceModule)
    {
        var name = assembly.Name.String;
        if (!_opened.TryGetValue(name, out var opened))
        {
            var file = _folders.Select(folder => Path.Combine(folder, $"{name}.dll")).FirstOrDefault(File.Exists);
            _opened[name] = opened = file is null ? null : Open(file);
        }

        return opened;
    }

    private AssemblyDef Open(string file)
    {
        var options = new ModuleCreationOptions(CreateContext()) { TryToLoadPdbFromDisk = false };
        var module = ModuleDefMD.Load(file, options);
        module.EnableTypeDefFindCache = true;
        return module.Assembly;
    }
}
