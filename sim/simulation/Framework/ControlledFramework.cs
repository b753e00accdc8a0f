using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;

namespace Vigil.Sim.Framework;

/// <summary>A copy of the installed .NET whose threading calls a controller. Programs run in it unmodified.</summary>
/// <remarks>
/// It is built once for each release of .NET and of this library, on the machine that uses it, in the user's cache.
/// The installed .NET is only read. If several processes need it at once, one of them builds it.
/// </remarks>
internal sealed class ControlledFramework
{
    /// <summary>The folder for the instrumented runtime, instead of the user's cache folder.</summary>
    public const string CacheVariable = "VIGIL_SIM_FRAMEWORKS";

    /// <summary>The errors of a file that another process has locked.</summary>
    private const int WouldBlockOnLinux = 11, WouldBlockOnMac = 35;

    private static readonly TimeSpan Between = TimeSpan.FromMilliseconds(200);

    private ControlledFramework(string root) => Root = root;

    /// <summary>The root folder, for DOTNET_ROOT.</summary>
    public string Root { get; }

    /// <summary>The path of its <c>dotnet</c> host.</summary>
    public string Host => Path.Combine(Root, OperatingSystem.IsWindows() ? "dotnet.exe" : "dotnet");

    /// <summary>Returns the copy of an installed .NET, and builds it first if it is missing.</summary>
    /// <param name="runtime">The installed .NET.</param>
    /// <param name="onStep">Called with a description of each step that takes long; null for no callback.</param>
    /// <param name="stop">Cancels the build, and removes its incomplete results.</param>
    /// <exception cref="FrameworkException">It can't be built. The message says why, and what to do.</exception>
    public static Task<ControlledFramework> GetAsync(
        InstalledRuntime runtime, Action<string>? onStep = null, CancellationToken stop = default) => GetAsync(
            runtime,
            Environment.GetEnvironmentVariable(CacheVariable) is { Length: > 0 } named ? named : DefaultCache(),
            onStep,
            stop);

    /// <summary>The same with a given cache folder.</summary>
    internal static async Task<ControlledFramework> GetAsync(
        InstalledRuntime runtime, string cache, Action<string>? onStep, CancellationToken stop)
    {
        if (OperatingSystem.IsWindows())
        {
            throw new FrameworkException(
                "Unmodified tests can't be searched on Windows, where .NET reads clocks and uses sockets in other "
                + "ways than the simulator controls. Run them in WSL or in a Linux container.");
        }

        var root = RootIn(cache, runtime);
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

                await MakeAsync(runtime, root, onStep, stop);
            }

            return new ControlledFramework(root);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw new FrameworkException(
                $"The controlled framework can't be written: {failure.Message} Set {CacheVariable} to a folder that "
                + "can be written to and has 200 MB left.",
                failure);
        }
    }

    /// <summary>
    /// The folder of the framework in a cache: a different one for each release of .NET and of the hooks.
    /// </summary>
    internal static string RootIn(string cache, InstalledRuntime runtime) =>
        Path.Combine(cache, $"{runtime.Version}-{RuntimeInformation.RuntimeIdentifier}-{Release(runtime)}");

    /// <summary>Identifies the hooks, and the installation that the framework links to.</summary>
    private static string Release(InstalledRuntime runtime)
    {
        var calls = string.Join(' ', HookedMethods.NativeCalls.Values.SelectMany(static names => names));
        var hooks = HookedMethods.All.Concat(HookedMethods.Gates.Select(static gate => gate.Method));
        var text = $"{CoreLibWriter.Format} {runtime.Root} {calls} {string.Join(' ', hooks.Select(static one =>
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
            catch (IOException held) when (held.HResult is WouldBlockOnLinux or WouldBlockOnMac)
            {
                if (isFirst)
                {
                    onStep?.Invoke("another process makes the controlled framework");
                }

                await Task.Delay(Between, stop);
            }
        }
    }

    private static async Task MakeAsync(
        InstalledRuntime runtime, string root, Action<string>? onStep, CancellationToken stop)
    {
        var scratch = $"{root}.{Environment.ProcessId}";
        var made = Path.Combine(scratch, "dotnet");
        try
        {
            onStep?.Invoke($"the controlled framework is made from .NET {runtime.Version}, once: about half a minute");
            Directory.CreateDirectory(made);
            var (written, compiled) = (Path.Combine(scratch, "hooked"), Path.Combine(scratch, "compiled"));
            Directory.CreateDirectory(written);
            var coreLib = Path.Combine(written, Path.GetFileName(runtime.CoreLib));
            CoreLibWriter.Write(runtime.CoreLib, coreLib);
            Copy(runtime, made);
            var assemblies = Path.Combine(made, Path.GetRelativePath(runtime.Root, runtime.Folder));
            var gates = HookedMethods.Gates.ToLookup(static gate => gate.Assembly, static gate => gate.Method);
            foreach (var name in gates.Select(static its => its.Key).Union(HookedMethods.NativeCalls.Keys)
                .Except([HookedMethods.CoreLib]))
            {
                var file = $"{name}.dll";
                GateWriter.Write(
                    coreLib, Path.Combine(runtime.Folder, file), Path.Combine(assemblies, file), gates[name]);
            }

            onStep?.Invoke("its System.Private.CoreLib is compiled");
            await new NativeCompiler(runtime, scratch).CompileAsync(coreLib, compiled, stop);
            File.Move(compiled, Path.Combine(assemblies, Path.GetFileName(coreLib)), overwrite: true);
            // Moved last, so that the folder is complete whenever it exists.
            Directory.Move(made, root);
        }
        finally
        {
            Directory.Delete(scratch, recursive: true);
        }
    }

    private static void Copy(InstalledRuntime runtime, string to)
    {
        File.Copy(runtime.Host, Path.Combine(to, Path.GetFileName(runtime.Host)));
        CopyFolder(Path.Combine(runtime.Root, "host"), Path.Combine(to, "host"));
        var folder = Path.GetRelativePath(runtime.Root, runtime.Folder);
        CopyFolder(runtime.Folder, Path.Combine(to, folder));

        // Each framework has versions of its own, and the host chooses among those that are installed when it starts.
        var web = Path.Combine("shared", "Microsoft.AspNetCore.App");
        Directory.CreateSymbolicLink(Path.Combine(to, web), Path.Combine(runtime.Root, web));
    }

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
