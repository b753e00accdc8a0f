using Vigil.Client;
using Vigil.Core;
using Vigil.Embedded;
using Xunit;

namespace Vigil.Tests.Impl.Embedded;

/// <summary>One file can import the namespaces of the core, the client and the embedded store.</summary>
public sealed class NamespaceTests
{
    [Fact]
    public async Task The_names_that_the_libraries_share_need_no_qualification()
    {
        var options = new WatchOptions { Range = KeyRange.All, StartRevision = 1 };
        await using var store = VigilStore.CreateInMemory();
        await store.CompactAsync((await store.PutAsync("key", "value")).Revision);

        var changes = store.WatchAsync(StoreWatchOptions.For(options.Range) with { StartRevision = 1 });

        WatchCanceledException failure =
            await Assert.ThrowsAsync<WatchCompactedException>(() => changes.FirstAsync().AsTask());
        Assert.Equal(2, failure.Response.CompactRevision);
    }

    [Fact]
    public void No_two_public_types_have_the_same_name()
    {
        Type[] libraries = [typeof(WatchableStore), typeof(VigilClient), typeof(VigilStore)];
        var types = libraries.SelectMany(static type => type.Assembly.GetExportedTypes());
        Assert.DoesNotContain(types.CountBy(static type => type.Name), static name => name.Value > 1);
    }
}
