using Microsoft.Extensions.Caching.Memory;
using Xunit;

namespace Vigil.Samples.Packages.Reports;

/// <summary>
/// github.com/dotnet/runtime/issues/61032: compaction throws if entries are read while it sorts them by last use.
/// </summary>
public sealed class CompactionTests
{
    [Fact]
    public async Task A_cache_can_be_compacted_while_it_is_read()
    {
        using var cache = new MemoryCache(new MemoryCacheOptions());

        // A list of up to 16 entries is sorted in a way that does not notice a changing order.
        var keys = Enumerable.Range(0, 20).ToList();
        keys.ForEach(key => cache.Set(key, "tea"));
        await Task.WhenAll(
            Task.Run(() => cache.Compact(0.5)),
            Task.Run(() => keys.ForEach(key => cache.Get(key))));
        Assert.Equal(10, cache.Count);
    }
}
