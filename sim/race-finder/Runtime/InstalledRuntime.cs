using System.Globalization;
using System.Runtime.InteropServices;
using System.Text.RegularExpressions;
using Vigil.Sim.Framework;

namespace Vigil.Sim.RaceFinder;

/// <summary>An installed shared framework of .NET.</summary>
/// <param name="Root">The root folder of .NET, which has the <c>dotnet</c> host.</param>
/// <param name="Version">The framework's version: <c>10.0.12</c>.</param>
internal sealed partial record InstalledRuntime(string Root, string Version)
{
    private const string Framework = "Microsoft.NETCore.App";

    /// <summary>The framework that runs this program.</summary>
    /// <exception cref="FrameworkException">The program is self-contained.</exception>
    public static InstalledRuntime Mine
    {
        get
        {
            var folder = new DirectoryInfo(RuntimeEnvironment.GetRuntimeDirectory());
            return folder is { Parent: { Name: Framework, Parent: { Name: "shared", Parent: { } root } } }
                ? new InstalledRuntime(root.FullName, folder.Name)
                : throw new FrameworkException(
                    $"{folder.FullName} is not a shared framework. Run the simulator on an installed .NET runtime, "
                    + "not as a self-contained app.");
        }
    }

    /// <summary>
    /// The framework for the tests in an assembly: <see cref="Mine"/>, unless they were built for a later major
    /// version.
    /// </summary>
    /// <exception cref="FrameworkException">That version is not installed.</exception>
    public static InstalledRuntime For(string assembly)
    {
        if (MajorOf(assembly) is not { } major || major <= Environment.Version.Major)
        {
            return Mine;
        }

        var newest = new DirectoryInfo(Path.Combine(Mine.Root, "shared", Framework)).GetDirectories($"{major}.*")
            .MaxBy(static folder => (System.Version.Parse(folder.Name.Split('-')[0]), !folder.Name.Contains('-')));
        return Mine with
        {
            Version = newest?.Name
                ?? throw new FrameworkException(
                    $"{assembly} needs .NET {major}, which is not in {Mine.Root}. Install it."),
        };
    }

    /// <summary>The major version of .NET that an assembly was built for; null if it does not say.</summary>
    public static int? MajorOf(string assembly)
    {
        var settings = Path.ChangeExtension(assembly, ".runtimeconfig.json");
        var wanted = File.Exists(settings) ? TargetFramework().Match(File.ReadAllText(settings)).Groups[1].Value : "";
        return int.TryParse(wanted, CultureInfo.InvariantCulture, out var major) ? major : null;
    }

    /// <summary>The folder of the framework's assemblies.</summary>
    public string Folder => Path.Combine(Root, "shared", Framework, Version);

    /// <summary>The framework's major version.</summary>
    public int Major => int.Parse(Version.Split('.')[0], CultureInfo.InvariantCulture);

    /// <summary>The folder that contains all installed versions of ASP.NET Core. It might not exist.</summary>
    public string AspNetCore => Path.Combine(Root, "shared", "Microsoft.AspNetCore.App");

    /// <summary>The path of the assembly that is rewritten.</summary>
    public string CoreLib => Path.Combine(Folder, "System.Private.CoreLib.dll");

    /// <summary>The path of the <c>dotnet</c> host.</summary>
    public string Host => Path.Combine(Root, OperatingSystem.IsWindows() ? "dotnet.exe" : "dotnet");

    [GeneratedRegex(@"""tfm""\s*:\s*""net(\d+)\.")]
    private static partial Regex TargetFramework();
}
