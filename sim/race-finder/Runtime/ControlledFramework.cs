using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using Vigil.Seams.Hosting;
using Vigil.Sim.Framework;

namespace Vigil.Sim.RaceFinder;

/// <summary>A copy of the installed .NET whose threading calls a controller. Programs run in it unmodified.</summary>
/// <remarks>
/// It is built once for each release of .NET and of this library, on the machine that uses it, in the user's cache.
/// The installed .NET is only read. If several processes need it at once, one of them builds it.
/// </remarks>
internal sealed class ControlledFramework
{
    /// <summary>The folder for the instrumented runtime, instead of the user's cache folder.</summary>
    public const string CacheVariable = "VIGIL_SIM_FRAMEWORKS";

    private static readonly TimeSpan Between = TimeSpan.FromMilliseconds(200);

    /// <summary>Rewriting removes the precompiled code of an assembly. Tests run much code of these.</summary>
    /// <remarks>On Windows, tests can't use the network.</remarks>
    private static readonly string[] Precompiled = OperatingSystem.IsWindows()
        ? [HookedMethods.CoreLib]
        : [HookedMethods.CoreLib, HookedMethods.Http, HookedMethods.Sockets];

    private ControlledFramework(string root) => Root = root;

    /// <summary>The platform in the name of a copy's folder.</summary>
    public static string Platform => RuntimeInformation.RuntimeIdentifier;

    /// <summary>The root folder, for DOTNET_ROOT.</summary>
    public string Root { get; }

    /// <summary>The path of its <c>dotnet</c> host.</summary>
    public string Host => Path.Combine(Root, OperatingSystem.IsWindows() ? "dotnet.exe" : "dotnet");

    private static string Cache =>
        Environment.GetEnvironmentVariable(CacheVariable) is { Length: > 0 } named ? named : DefaultCache();

    /// <summary>Returns the copy of an installed .NET, and builds it first if it is missing.</summary>
    /// <param name="runtime">The installed .NET.</param>
    /// <param name="onStep">Called with a description of each step that takes long; null for no callback.</param>
    /// <param name="stop">Cancels the build, and removes its incomplete results.</param>
    /// <exception cref="FrameworkException">It can't be built. The message says why, and what to do.</exception>
    public static Task<ControlledFramework> GetAsync(
        InstalledRuntime runtime, Action<string>? onStep = null, CancellationToken stop = default) =>
        GetAsync(runtime, Cache, onStep, stop);

    /// <summary>
    /// Returns a copy for a single process. A missing copy is built without precompiled code, because precompiling
    /// takes longer than it saves in that process.
    /// </summary>
    public static Task<ControlledFramework> GetForOneProcessAsync(
        InstalledRuntime runtime, Action<string>? onStep, CancellationToken stop) =>
        GetAsync(runtime, Cache, precompiles: Directory.Exists(RootIn(Cache, runtime)), onStep, stop);

    /// <summary>Returns the precompiled copy in a given cache folder.</summary>
    internal static Task<ControlledFramework> GetAsync(
        InstalledRuntime runtime, string cache, Action<string>? onStep, CancellationToken stop) =>
        GetAsync(runtime, cache, precompiles: true, onStep, stop);

    private static async Task<ControlledFramework> GetAsync(
        InstalledRuntime runtime, string cache, bool precompiles, Action<string>? onStep, CancellationToken stop)
    {
        if (!OperatingSystem.IsLinux() && !OperatingSystem.IsWindows())
        {
            throw new FrameworkException(
                $"The race finder and simulated machines don't support {RuntimeInformation.OSDescription}. "
                + "Run these tests in a Linux container.");
        }

        var root = RootIn(cache, runtime) + (precompiles ? "" : "-il");
        if (Directory.Exists(root))
        {
            return new ControlledFramework(root);
        }

        try
        {
            Directory.CreateDirectory(cache);
            await using var turn = await WaitForTurnAsync(root + ".lock", onStep, stop);
            if (!Directory.Exists(root))
            {
                // These are left over from builds that were killed.
                foreach (var left in Directory.GetDirectories(cache, $"{Path.GetFileName(root)}.*"))
                {
                    Directory.Delete(left, recursive: true);
                }

                await MakeAsync(runtime, root, precompiles, onStep, stop);
                UnusedFrameworks.Delete(cache, runtime, TimeProvider.System.GetUtcNow(), onStep);
            }

            return new ControlledFramework(root);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw new FrameworkException(
                $"The instrumented runtime can't be written: {failure.Message} Set {CacheVariable} to a writable "
                + "folder with 200 MB of free space.",
                failure);
        }
    }

    /// <summary>
    /// The folder of the framework in a cache: a different one for each release of .NET and of the hooks.
    /// </summary>
    internal static string RootIn(string cache, InstalledRuntime runtime) =>
        Path.Combine(cache, $"{runtime.Version}-{Platform}-{Release(runtime)}");

    /// <summary>Identifies the hooks, and the installation that the framework links to.</summary>
    private static string Release(InstalledRuntime runtime)
    {
        var calls = string.Join(' ', HookedMethods.NativeCalls.Values.SelectMany(static names => names));
        var hooks = HookedMethods.All.Concat(HookedMethods.Gates.Select(static gate => gate.Method));
        var sources = string.Join(' ', [runtime.Root, .. CopiedAspNetCoreVersions(runtime)]);
        var text = $"{CoreLibWriter.Format} {sources} {calls} {string.Join(' ', hooks.Select(static one =>
            $"{one} {one.Hook} {string.Join(',', one.Arguments)} {one.IsAtEnd} {one.IgnoresAnswer} "
            + $"{one.ReplacesArgument} {one.ReplacesResult}"))}";
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)))[..12];
    }

    private static string DefaultCache() => Path.Combine(
        Environment.GetFolderPath(
            Environment.SpecialFolder.LocalApplicationData, Environment.SpecialFolderOption.DoNotVerify)
            is { Length: > 0 } folder ? folder : Path.GetTempPath(),
        "vigil-sim",
        "frameworks");

    private static async Task<FileStream> WaitForTurnAsync(string file, Action<string>? onStep, CancellationToken stop)
    {
        for (var isFirst = true; ; isFirst = false)
        {
            try
            {
                return new FileStream(file, FileMode.OpenOrCreate, FileAccess.Write, FileShare.None);
            }
            catch (IOException held) when (FileLock.IsHeld(held))
            {
                if (isFirst)
                {
                    onStep?.Invoke("waiting for another process to build the instrumented runtime");
                }

                await Task.Delay(Between, stop);
            }
        }
    }

    private static async Task MakeAsync(
        InstalledRuntime runtime, string root, bool precompiles, Action<string>? onStep, CancellationToken stop)
    {
        var scratch = $"{root}.{Environment.ProcessId}";
        var made = Path.Combine(scratch, "dotnet");
        try
        {
            onStep?.Invoke($"building the instrumented runtime for .NET {runtime.Version} (once, about 30 seconds)");
            Directory.CreateDirectory(made);
            var written = Path.Combine(scratch, "hooked");
            Directory.CreateDirectory(written);
            var coreLib = Path.Combine(written, Path.GetFileName(runtime.CoreLib));
            CoreLibWriter.Write(runtime.CoreLib, coreLib);
            Copy(runtime, made);
            var assemblies = Path.Combine(made, Path.GetRelativePath(runtime.Root, runtime.Folder));
            var gates = HookedMethods.Gates.Where(gate => gate.Method.AppliesTo(runtime.Major))
                .ToLookup(static gate => gate.Assembly, static gate => gate.Method);
            foreach (var name in gates.Select(static its => its.Key).Union(HookedMethods.NativeCalls.Keys)
                .Except([HookedMethods.CoreLib]))
            {
                var file = $"{name}.dll";
                GateWriter.Write(
                    coreLib, Path.Combine(runtime.Folder, file), Path.Combine(assemblies, file), gates[name]);
            }

            File.Move(coreLib, Path.Combine(assemblies, Path.GetFileName(coreLib)), overwrite: true);
            if (precompiles)
            {
                await PrecompileAsync(new NativeCompiler(runtime, scratch), assemblies, root, onStep, stop);
            }

            // Moved last, so that the folder is complete whenever it exists.
            Directory.Move(made, root);
        }
        finally
        {
            Directory.Delete(scratch, recursive: true);
        }
    }

    /// <summary>Precompiles the assemblies in a folder, unless crossgen2 is unavailable.</summary>
    private static async Task PrecompileAsync(
        NativeCompiler compiler, string assemblies, string root, Action<string>? onStep, CancellationToken stop)
    {
        onStep?.Invoke("precompiling the instrumented runtime");
        string package;
        try
        {
            package = await compiler.RestoreAsync(stop);
        }
        catch (FrameworkException failure)
        {
            onStep?.Invoke(
                "crossgen2 can't be restored from NuGet, so each test will take a few seconds longer to start. "
                + $"To try again, delete {root}. {failure.Message.Trim()}");
            return;
        }

        foreach (var name in Precompiled)
        {
            await compiler.CompileAsync(package, Path.Combine(assemblies, $"{name}.dll"), stop);
        }
    }

    private static void Copy(InstalledRuntime runtime, string to)
    {
        File.Copy(runtime.Host, Path.Combine(to, Path.GetFileName(runtime.Host)));
        CopyFolder(Path.Combine(runtime.Root, "host"), Path.Combine(to, "host"));
        var folder = Path.GetRelativePath(runtime.Root, runtime.Folder);
        CopyFolder(runtime.Folder, Path.Combine(to, folder));

        // Each framework has versions of its own, and the host chooses among those that are installed when it starts.
        if (!OperatingSystem.IsWindows())
        {
            Directory.CreateSymbolicLink((runtime with { Root = to }).AspNetCore, runtime.AspNetCore);
        }

        foreach (var version in CopiedAspNetCoreVersions(runtime))
        {
            CopyFolder(version, Path.Combine(to, Path.GetRelativePath(runtime.Root, version)));
        }
    }

    /// <summary>The ASP.NET Core folders to copy. On Windows, ordinary users can't create symbolic links.</summary>
    private static string[] CopiedAspNetCoreVersions(InstalledRuntime runtime) =>
        OperatingSystem.IsWindows() && Directory.Exists(runtime.AspNetCore)
            ? Directory.GetDirectories(runtime.AspNetCore)
            : [];

    private static void CopyFolder(string from, string to)
    {
        Directory.CreateDirectory(to);
        foreach (var file in Directory.EnumerateFiles(from, "*", SearchOption.AllDirectories))
        {
            var copy = Path.Combine(to, Path.GetRelativePath(from, file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy) ?? to);
            File.Copy(file, copy);
        }
    }
}
