using System.Reflection;
using CliWrap;
using Vigil.Seams.Hosting;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Storage.Disk;

/// <summary>
/// Runs a test's code in a process of its own, whose system calls fail or whose mounts nobody else sees. This is also
/// the entry point of that process.
/// </summary>
internal static class DiskProcess
{
    /// <summary>The directory in which <c>faults.c</c> looks for errors.</summary>
    public const string Faults = "DISK_FAULTS";

    /// <summary>The size of the thread pool. It is fixed, so that a starved pool makes the test hang.</summary>
    public const int PoolThreads = 2;

    /// <summary>Compiles <c>faults.c</c>, and adds it to a process that will be started.</summary>
    /// <param name="command">The process.</param>
    /// <param name="folder">An existing folder for the library and the errors.</param>
    public static Command Preload(Command command, string folder)
    {
        var library = Path.Combine(folder, "faults.so");
        var source = Path.Combine(Repository.Root, "tests", "impl", "Storage", "Disk", "faults.c");
        Run(Tool.PathOf(Tool.Cc), "-shared", "-fPIC", "-o", library, source, "-ldl");
        return command.WithVariable("LD_PRELOAD", library).WithVariable(Faults, folder)

            // The lock of a directory must not depend on it.
            .WithVariable("DOTNET_SYSTEM_IO_DISABLEFILELOCKING", "1");
    }

    /// <summary>Runs a law on a directory, with <c>faults.c</c>.</summary>
    public static void RunPreloaded(MethodInfo law)
    {
        var folder = Directory.CreateTempSubdirectory("vigil-disk-");
        try
        {
            Check(Preload(Programs.Of("dotnet", ArgumentsFor(law, folder.FullName)), folder.FullName)
                .WithVariable("DOTNET_ThreadPool_ForceMinWorkerThreads", $"{PoolThreads}")
                .WithVariable("DOTNET_ThreadPool_ForceMaxWorkerThreads", $"{PoolThreads}"));
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    /// <summary>Runs a method on a small file system of its own, which is gone when the process ends.</summary>
    public static void RunMounted(MethodInfo method)
    {
        var folder = Directory.CreateTempSubdirectory("vigil-disk-");
        try
        {
            Check(Programs.Of(
                Tool.PathOf(Tool.Mounts), ["--mount", "dotnet", .. ArgumentsFor(method, folder.FullName)]));
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    /// <summary>Runs a program, which must succeed.</summary>
    public static void Run(string program, params string[] arguments) => Check(Programs.Of(program, arguments));

    private static async Task<int> Main(string[] arguments)
    {
        var (type, name, folder) = (arguments[0], arguments[1], arguments[2]);
        var method = typeof(DiskProcess).Assembly.GetType(type)?.GetMethod(name)
            ?? throw new ArgumentException($"There is no method {type}.{name}.");
        if (method.GetParameters().Length == 1)
        {
            await InvokeAsync(method, folder);
            return 0;
        }

        if (Environment.GetEnvironmentVariable(Faults) is null)
        {
            folder = MountedImage.Create(folder).Path;
        }

        await InvokeAsync(
            method, new FileDisk(Path.Combine(folder, "data")), new SystemTrouble(folder));
        return 0;
    }

    private static Task InvokeAsync(MethodInfo method, params object[] arguments) =>
        method.Invoke(null, BindingFlags.DoNotWrapExceptions, null, arguments, null) as Task ?? Task.CompletedTask;

    private static string[] ArgumentsFor(MethodInfo method, string folder) =>
        [typeof(DiskProcess).Assembly.Location, method.DeclaringType?.FullName ?? "", method.Name, folder];

    private static void Check(Command command)
    {
        var (exitCode, output, errors) = command.Run();
        Assert.True(exitCode == 0, $"{command}: {output}{errors}");
    }
}
