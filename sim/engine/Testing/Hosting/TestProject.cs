using System.Text.Json;
using System.Text.Json.Nodes;

namespace Vigil.Sim.Engine;

/// <summary>Finds what to give <c>dotnet test</c>, so that it runs the same tests from any folder.</summary>
internal static class TestProject
{
    private const string Deps = ".deps.json";

    /// <summary>Finds the project that was built to a folder, or to one above it.</summary>
    /// <returns>The full path of its file; null if it is not on this machine.</returns>
    public static string? Find(string output)
    {
        // NuGet names it: in obj beside bin, or in artifacts/obj/Name for the output in artifacts/bin/Name.
        for (var folder = new DirectoryInfo(output); folder.Parent is { } parent; folder = parent)
        {
            if (parent is { Name: "bin", Parent.FullName: var root })
            {
                return Read(Path.Combine(root, "obj", folder.Name)) ?? Read(Path.Combine(root, "obj"));
            }
        }

        return null;
    }

    /// <summary>Whether a folder has the output of the configuration Release, which is not the default.</summary>
    public static bool IsRelease(string output) => output.Split(Path.DirectorySeparatorChar).Reverse()
        .TakeWhile(static name => name != "bin")
        .Any(static name => name.Split('_')[0].Equals("release", StringComparison.OrdinalIgnoreCase));

    /// <summary>The assembly of tests that this process runs; null unless it is in the folder.</summary>
    public static string? FindAssembly(string output) => $"{AppContext.GetData("APP_CONTEXT_DEPS_FILES")}".Split(';')
        .Where(file => Path.GetDirectoryName(file) == Path.TrimEndingDirectorySeparator(output))
        .Select(static file => $"{file[..^Deps.Length]}.dll")
        .FirstOrDefault(File.Exists);

    private static string? Read(string folder)
    {
        try
        {
            var assets = JsonNode.Parse(File.ReadAllBytes(Path.Combine(folder, "project.assets.json")));
            return $"{assets?["project"]?["restore"]?["projectPath"]}" is var path && File.Exists(path) ? path : null;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or JsonException)
        {
            // The failure of the test matters more; its command then names the assembly.
            return null;
        }
    }
}
