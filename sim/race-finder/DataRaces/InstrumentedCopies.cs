using System.Security.Cryptography;
using System.Text;
using dnlib.DotNet.Writer;

namespace Vigil.Sim.RaceFinder;

/// <summary>Instrumented copies of assemblies, which are kept until the assembly is built again.</summary>
/// <remarks>
/// They are hidden files beside the tests: code finds its data there by the location of its assembly, and debuggers
/// find the symbols. Thread-safe, also between processes.
/// </remarks>
/// <param name="folder">The folder of the tests.</param>
/// <param name="tellsAll">True to also report operations that don't report what they touch.</param>
internal sealed class InstrumentedCopies(string folder, bool tellsAll)
{
    /// <summary>Larger assemblies, such as compilers, would take minutes.</summary>
    private const int MaxMegabytes = 12;

    private const string Mark = "vigil-sim";

    private readonly Dictionary<string, string> _loaded = new(StringComparer.Ordinal);

    private ReferenceResolver References => field ??= new ReferenceResolver([folder, .. TestLoadContext.Frameworks]);

    /// <summary>Gets the path of each assembly before its first use, and throws if it can't be used.</summary>
    public Action<string>? Check { get; init; }

    /// <summary>The assemblies whose static fields each simulated process has for itself; null for none.</summary>
    public IsolatedAssemblies? Isolated { get; init; }

    /// <summary>
    /// The path of an assembly's copy; that of the assembly, with a note, if it can't be instrumented.
    /// </summary>
    /// <param name="file">The path of the assembly.</param>
    /// <param name="owner">Whose code it is.</param>
    /// <param name="reportsUses">False if the copy only isolates static fields.</param>
    public string Of(string file, CodeOwner owner, bool reportsUses)
    {
        lock (_loaded)
        {
            if (!_loaded.TryGetValue(file, out var copy))
            {
                Check?.Invoke(file);
                try
                {
                    copy = Load(new FileInfo(file), owner, reportsUses);
                }
                catch (Exception failure) when (failure is NotSupportedException or ModuleWriterException
                    or BadImageFormatException)
                {
                    ControlledThreads.Note($"the fields of {Path.GetFileName(file)}: {failure.Message}");
                    copy = file;
                }

                _loaded.Add(file, copy);
            }

            return copy;
        }
    }

    private string Load(FileInfo file, CodeOwner owner, bool reportsUses)
    {
        if (file.Length > MaxMegabytes << 20)
        {
            throw new NotSupportedException($"The assembly is larger than {MaxMegabytes} MB.");
        }

        var name = Path.GetFileNameWithoutExtension(file.Name);
        var first = SharedUses.FirstOf(name);
        var isolates = Isolated?.Contains(name) == true;
        var changes = new Rewriting(reportsUses, tellsAll, isolates && Isolated is { } all ? all.Contains : null);
        var version = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(
            $"{file.FullName} {file.Length} {file.LastWriteTimeUtc.Ticks} {first} {owner} {reportsUses} {isolates} "
            + $"{typeof(InstrumentedCopies).Module.ModuleVersionId} {(tellsAll ? InstrumentedCode.All : "")}")))[..12];
        var stem = $".{name}.{Mark}.{version}";
        var path = Path.Combine(folder, stem);
        if (!File.Exists($"{path}.il"))
        {
            var (assembly, symbols, uses) =
                SharedUseWriter.Rewrite(file.FullName, first, $"{stem}.pdb", owner, changes, References);
            (string, byte[])[] files = [("uses", SharedUses.Write(uses)), ("pdb", symbols), ("il", assembly)];
            try
            {
                Save(path, files);
                Array.ForEach(Outdated(name, file), static old => old.Delete());
            }
            catch (Exception failure) when (failure is UnauthorizedAccessException or IOException)
            {
                // The folder is read-only. This one is deleted when the process has ended.
                path = Path.Combine(Directory.CreateDirectory(TemporaryFiles.Kept).FullName, stem);
                Save(path, files);
            }
        }

        SharedUses.Add(first, File.ReadAllBytes($"{path}.uses"), owner);
        return $"{path}.il";
    }

    /// <summary>Saves each file under its name only when it is complete.</summary>
    private static void Save(string path, (string Extension, byte[] Content)[] files)
    {
        foreach (var (extension, content) in files.Where(static file => file.Content.Length > 0))
        {
            var partial = $"{path}.{Environment.ProcessId}";
            File.WriteAllBytes(partial, content);
            File.Move(partial, $"{path}.{extension}", overwrite: true);
        }
    }

    /// <summary>The copies that were written before the assembly or the simulator.</summary>
    private FileInfo[] Outdated(string name, FileInfo file)
    {
        var simulator = File.GetLastWriteTimeUtc(typeof(InstrumentedCopies).Assembly.Location);
        var recently = DateTime.UtcNow - TimeSpan.FromMinutes(1);
        return Array.FindAll(
            new DirectoryInfo(folder).GetFiles($".{name}.{Mark}.*"),
            copy => copy.LastWriteTimeUtc is var written
                && written < recently && (written < file.LastWriteTimeUtc || written < simulator));
    }
}
