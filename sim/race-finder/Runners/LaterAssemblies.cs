using System.Diagnostics;
using System.Reflection;
using System.Text.Json.Nodes;

namespace Vigil.Sim.RaceFinder;

/// <summary>
/// The parts of the base library of which tests bring a later version. They must replace those of the whole process,
/// since other parts use their types, as <c>HttpClient</c> uses those of metrics and JSON.
/// </summary>
internal static class LaterAssemblies
{
    /// <summary>Whether the host of .NET would take one file instead of another.</summary>
    public static bool Replaces(string local, string shared) => VersionOf(local).CompareTo(VersionOf(shared)) > 0;

    /// <summary>The arguments that make the host of .NET take them; empty if there are none.</summary>
    /// <param name="tests">The folder of the tests.</param>
    /// <param name="runtime">The folder of the base library.</param>
    /// <param name="scratch">A folder for their list.</param>
    public static string[] ArgumentsFor(string tests, string runtime, string scratch)
    {
        var files = new JsonObject();
        foreach (var local in Directory.GetFiles(tests, "System.*.dll"))
        {
            var shared = Path.Combine(runtime, Path.GetFileName(local));
            if (File.Exists(shared) && Replaces(local, shared) && VersionOf(local) is var (ofAssembly, ofFile))
            {
                files[Path.GetFileName(local)] =
                    new JsonObject { ["assemblyVersion"] = $"{ofAssembly}", ["fileVersion"] = $"{ofFile}" };
            }
        }

        if (files.Count == 0)
        {
            return [];
        }

        var list = Path.Combine(Directory.CreateDirectory(scratch).FullName, "later.deps.json");
        File.WriteAllText(list, $$"""
            {
              "runtimeTarget": { "name": "tests" },
              "targets": { "tests": { "later/1.0.0": { "runtime": {{files}} } } },
              "libraries": { "later/1.0.0": { "type": "package", "serviceable": false, "sha512": "", "path": "." } }
            }
            """);
        return ["--additional-deps", list, "--additionalprobingpath", tests];
    }

    private static (Version? OfAssembly, Version OfFile) VersionOf(string file)
    {
        var info = FileVersionInfo.GetVersionInfo(file);
        return (
            AssemblyName.GetAssemblyName(file).Version,
            new Version(info.FileMajorPart, info.FileMinorPart, info.FileBuildPart, info.FilePrivatePart));
    }
}
