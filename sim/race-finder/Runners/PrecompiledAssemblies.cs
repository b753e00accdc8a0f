using System.Reflection.PortableExecutable;

namespace Vigil.Sim.RaceFinder;

/// <summary>Finds the assemblies of the tests that have ReadyToRun code, which a worker must not run.</summary>
/// <remarks>
/// Such code can contain methods of other assemblies, without their hooks. .NET can also run the precompiled generic
/// methods of one copy of an assembly for another copy, which corrupts memory. A worker loads several copies.
/// </remarks>
internal static class PrecompiledAssemblies
{
    /// <summary>The variable with the names of the assemblies whose IL .NET compiles instead.</summary>
    public const string ExclusionVariable = "DOTNET_ReadyToRunExcludeList";

    /// <summary>Returns the value of <see cref="ExclusionVariable"/> for the tests in a folder.</summary>
    public static string ListIn(string folder)
    {
        var platforms = Path.Combine(folder, "runtimes");
        var files = Directory.GetFiles(folder, "*.dll").Concat(
            Directory.Exists(platforms) ? Directory.GetFiles(platforms, "*.dll", SearchOption.AllDirectories) : []);
        return string.Join(';', files.Where(IsPrecompiled).Select(Path.GetFileNameWithoutExtension).Distinct());
    }

    private static bool IsPrecompiled(string file)
    {
        try
        {
            using var image = new PEReader(File.OpenRead(file));
            return image.PEHeaders.CorHeader is { ManagedNativeHeaderDirectory.Size: > 0 };
        }
        catch (BadImageFormatException)
        {
            // .NET can't load the file either.
            return false;
        }
    }
}
