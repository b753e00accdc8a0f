using System.Reflection;
using System.Runtime.Loader;
using Vigil.Embedded;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Embedded.Contract;

/// <summary>A process can load the store twice, as a host and its plug-in do, even if it is precompiled.</summary>
[Trait("Category", "Slow")]
public sealed class PlugInTests
{
    [Fact(Timeout = Hang.Milliseconds)]
    public async Task Each_copy_of_the_assemblies_runs_its_own_code()
    {
        var plugIn = new PlugInContext().LoadFromAssemblyName(typeof(PlugInTests).Assembly.GetName());
        var useCopy = plugIn.GetType(typeof(PlugInTests).FullName!)!
            .GetMethod(nameof(UseStoreAsync), BindingFlags.NonPublic | BindingFlags.Static)!
            .CreateDelegate<Func<Task<Assembly>>>();

        Assert.NotSame(await UseStoreAsync(), await useCopy());
    }

    private static async Task<Assembly> UseStoreAsync()
    {
        using var folder = new TemporaryFolder();
        foreach (var expected in (string?[])[null, "v"])
        {
            await using var store = await VigilStore.OpenAsync(folder.Path);
            Assert.True(await store.CompareAndSwapAsync("k", expected, "v"));
        }

        return typeof(VigilStore).Assembly;
    }

    private sealed class PlugInContext : AssemblyLoadContext
    {
        protected override Assembly? Load(AssemblyName assemblyName) =>
            assemblyName.Name?.StartsWith("Vigil.", StringComparison.Ordinal) == true
                ? LoadFromAssemblyPath(Default.LoadFromAssemblyName(assemblyName).Location)
                : null;
    }
}
