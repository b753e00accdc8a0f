using dnlib.DotNet;
using dnlib.DotNet.Emit;
using Vigil.Sim.Framework;
using Vigil.Sim.RaceFinder;
using Xunit;

namespace Vigil.Tests.Sim.Control;

/// <summary>Whatever prevents the creation of the controlled framework is named in the error.</summary>
[Trait("Category", "Slow")]
public sealed class FrameworkTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("vigil-framework-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    [Trait("Category", "Long")]
    public void A_runtime_without_a_hooked_method_is_refused()
    {
        var other = Path.Combine(_folder, "other.dll");
        using (var coreLib = ModuleDefMD.Load(InstalledRuntime.Mine.CoreLib))
        {
            var timers = coreLib.Find("System.Threading.TimerQueue", isReflectionName: true);
            timers.FindMethod("SetTimer").Name = "SetAlarm";
            coreLib.Write(other);
        }

        var refused = Assert.Throws<FrameworkException>(
            () => CoreLibWriter.Write(other, Path.Combine(_folder, "made.dll")));
        Assert.Contains(
            "System.Threading.TimerQueue.SetTimer is missing", refused.Message, StringComparison.Ordinal);
        Assert.False(File.Exists(Path.Combine(_folder, "made.dll")));
    }

    /// <summary>Another thread can clear the field between a null check and a second read.</summary>
    [Fact]
    public async Task Each_hook_calls_the_controller_that_it_checked_for_null()
    {
        var framework = await ControlledFramework.GetAsync(InstalledRuntime.Mine);
        var folder = (InstalledRuntime.Mine with { Root = framework.Root }).Folder;
        foreach (var assembly in new[] { HookedMethods.CoreLib, HookedMethods.Sockets })
        {
            using var module = ModuleDefMD.Load(Path.Combine(folder, $"{assembly}.dll"));
            var afterReads = module.GetTypes().SelectMany(type => type.Methods).Where(method => method.HasBody)
                .SelectMany(method => method.Body.Instructions.Zip(method.Body.Instructions.Skip(1)))
                .Where(pair => pair.First.Operand is IField { Name.String: "Current" } field
                    && field.DeclaringType.FullName == ControllerClass.FullName)
                .Select(pair => pair.Second)
                .ToList();

            Assert.NotEmpty(afterReads);
            Assert.All(afterReads, next => Assert.True(next.IsStloc() || next.OpCode == OpCodes.Dup, $"{next}"));
        }
    }

    [Fact]
    public async Task An_unwritable_cache_folder_is_named()
    {
        var file = Path.Combine(_folder, "file");
        await File.WriteAllTextAsync(file, "");
        var refused = await Assert.ThrowsAsync<FrameworkException>(
            () => ControlledFramework.GetAsync(InstalledRuntime.Mine, file, onStep: null, CancellationToken.None));
        Assert.Contains(ControlledFramework.CacheVariable, refused.Message, StringComparison.Ordinal);
    }

    /// <summary>One process creates the framework; the other waits and uses it.</summary>
    [Fact]
    public async Task Concurrent_processes_create_the_framework_only_once()
    {
        var root = ControlledFramework.RootIn(_folder, InstalledRuntime.Mine);
        var waits = new TaskCompletionSource();
        Task<ControlledFramework> second;
        await using (new FileStream(root + ".lock", FileMode.Create, FileAccess.Write, FileShare.None))
        {
            second = ControlledFramework.GetAsync(
                InstalledRuntime.Mine, _folder, _ => waits.TrySetResult(), CancellationToken.None);
            await waits.Task;
            Assert.False(second.IsCompleted);
            Directory.CreateDirectory(root);
        }

        Assert.Equal(root, (await second).Root);
    }
}
