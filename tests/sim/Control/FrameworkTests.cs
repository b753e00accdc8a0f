using dnlib.DotNet;
using Vigil.Sim.Framework;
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
