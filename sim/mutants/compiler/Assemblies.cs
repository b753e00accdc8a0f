using System.Reflection;
using Microsoft.CodeAnalysis;

namespace Vigil.Sim.Mutants;

/// <summary>Finds the assemblies in a directory that can be referenced.</summary>
internal static class Assemblies
{
    /// <summary>Whether a file is a managed assembly rather than a native library.</summary>
    public static bool IsManaged(string file)
    {
        try
        {
            AssemblyName.GetAssemblyName(file);
            return true;
        }
        catch (BadImageFormatException)
        {
            return false;
        }
    }

    /// <summary>The assemblies of .NET, ASP.NET Core and a folder, by file name.</summary>
    public static Dictionary<string, MetadataReference> For(string folder)
    {
        var references = new Dictionary<string, MetadataReference>(StringComparer.Ordinal);
        foreach (var file in new[] { Pack("Microsoft.NETCore.App.Ref"), Pack("Microsoft.AspNetCore.App.Ref"), folder }
            .SelectMany(static from => Directory.EnumerateFiles(from, "*.dll")).Where(IsManaged))
        {
            references.TryAdd(Path.GetFileName(file), MetadataReference.CreateFromFile(file));
        }

        return references;
    }

    /// <summary>
    /// The assemblies that projects are compiled against. They are in the SDK, in the folder packs beside
    /// shared/Microsoft.NETCore.App/VERSION.
    /// </summary>
    private static string Pack(string name)
    {
        var framework = Path.GetDirectoryName(typeof(object).Assembly.Location) ?? "";
        var pack = Path.GetFullPath(Path.Combine(framework, "../../../packs", name));
        return Directory.EnumerateDirectories(pack, "net*", SearchOption.AllDirectories)
            .Where(static path => Path.GetFileName(Path.GetDirectoryName(path)) == "ref")
            .Order(StringComparer.Ordinal).LastOrDefault()
            ?? throw new InvalidOperationException($"The SDK has no reference assemblies in {pack}.");
    }
}
