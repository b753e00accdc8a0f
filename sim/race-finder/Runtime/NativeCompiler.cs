using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text;
using Vigil.Sim.Framework;

namespace Vigil.Sim.RaceFinder;

/// <summary>
/// Compiles an assembly ahead of time with crossgen2, which the SDK gets from NuGet. Otherwise each process would
/// have to compile the rewritten parts of .NET.
/// </summary>
internal sealed class NativeCompiler(InstalledRuntime runtime, string scratch)
{
    /// <summary>The ID of its package for this system, in lower case as in NuGet's folders.</summary>
    private const string Package = "microsoft.netcore.app.crossgen2.$(NETCoreSdkPortableRuntimeIdentifier)";

    /// <summary>Compiles an assembly with the package that <see cref="RestoreAsync"/> returned.</summary>
    /// <param name="package">The folder of the package.</param>
    /// <param name="file">The assembly, which is replaced. Its folder must have the whole instrumented runtime.</param>
    /// <param name="stop">Kills the compiler.</param>
    /// <exception cref="FrameworkException">The compiler fails.</exception>
    public async Task CompileAsync(string package, string file, CancellationToken stop)
    {
        var folder = Path.GetDirectoryName(file) ?? "";
        var compiled = Path.Combine(scratch, Path.GetFileName(file));
        var system = OperatingSystem.IsWindows() ? "windows" : "linux";
        var machine = RuntimeInformation.ProcessArchitecture.ToString().ToLowerInvariant();
        var tools = Path.Combine(package, "tools");
        var program = Path.Combine(tools, OperatingSystem.IsWindows() ? "crossgen2.exe" : "crossgen2");
        string[] arguments =
        [
            file, "-o", compiled, "--targetos", system, "--targetarch", machine, "-O",
            "-r", Path.Combine(folder, "*.dll"),

            // The copy of CoreLib never changes, so its generic code, such as that of async methods, can be included.
            "--inputbubble", "--inputbubbleref", Path.Combine(folder, $"{HookedMethods.CoreLib}.dll"),
        ];
        if (File.Exists(program))
        {
            await RunAsync(program, arguments, stop);
        }
        else
        {
            await RunAsync(runtime.Host, [Path.Combine(tools, "crossgen2.dll"), .. arguments], stop);
        }

        File.Move(compiled, file, overwrite: true);
    }

    /// <summary>
    /// Lets the SDK restore the compiler of the runtime's release; returns the folder of its package.
    /// </summary>
    /// <exception cref="FrameworkException">The package is unavailable.</exception>
    public async Task<string> RestoreAsync(CancellationToken stop)
    {
        var project = Path.Combine(scratch, "compiler.csproj");
        await File.WriteAllTextAsync(
            project,
            $"""
            <Project Sdk="Microsoft.NET.Sdk">
              <PropertyGroup>
                <TargetFramework>net$(BundledNETCoreAppTargetFrameworkVersion)</TargetFramework>
              </PropertyGroup>
              <ItemGroup>
                <PackageDownload Include="{Package}" Version="[{runtime.Version}]" />
              </ItemGroup>
              <Target Name="Find">
                <!-- NuGet doesn't copy a package from a fallback folder to the user's cache. -->
                <ItemGroup>
                  <Root Include="$(NuGetPackageFolders)" />
                  <Candidate Include="@(Root->'%(FullPath)/{Package}/{runtime.Version}')" />
                </ItemGroup>
                <PropertyGroup>
                  <Folder Condition="Exists('%(Candidate.Identity)')">%(Candidate.Identity)</Folder>
                </PropertyGroup>
              </Target>
            </Project>
            """,
            stop);
        string[] arguments = ["build", project, "-restore", "-t:Find", "-getProperty:Folder", "-v:q", "-nologo"];
        return (await RunAsync(runtime.Host, arguments, stop)).Trim();
    }

    private async Task<string> RunAsync(string program, IReadOnlyList<string> arguments, CancellationToken stop)
    {
        var start = new ProcessStartInfo(program, arguments)
        {
            WorkingDirectory = scratch,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            StandardOutputEncoding = Encoding.UTF8,
        };
        // This may run within a build or a test run, whose settings must not affect the new process.
        foreach (var name in start.Environment.Keys.Where(static name =>
            name.StartsWith("MSBUILD", StringComparison.OrdinalIgnoreCase)).ToList())
        {
            start.Environment.Remove(name);
        }

        using var process = Process.Start(start) ?? throw new FrameworkException($"{program} can't be started.");
        try
        {
            var errors = process.StandardError.ReadToEndAsync(stop);
            var printed = await process.StandardOutput.ReadToEndAsync(stop);
            await process.WaitForExitAsync(stop);
            return process.ExitCode == 0
                ? printed
                : throw new FrameworkException(
                    $"`{Path.GetFileName(program)} {string.Join(' ', arguments)}` failed: {printed}{await errors}");
        }
        catch (OperationCanceledException)
        {
            process.Kill(entireProcessTree: true);
            throw;
        }
    }
}
