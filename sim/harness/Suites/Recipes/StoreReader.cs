using System.Text;
using Vigil.Core;

namespace Vigil.Sim.Harness.Suites.Recipes;

/// <summary>Reads the workers' keys from a member's store.</summary>
internal sealed class StoreReader(WatchableStore store)
{
    /// <summary>The value of a key; null when it does not exist.</summary>
    public string? Read(string key) => Find(KeyRange.Exact(RecipeWorker.Namespace + key)).FirstOrDefault();

    /// <summary>The values of all keys with a prefix, in the order in which they were written.</summary>
    public IReadOnlyList<string> ReadAll(string prefix) => [.. Find(KeyRange.Prefix(RecipeWorker.Namespace + prefix))];

    private IEnumerable<string> Find(KeyRange range) => store.Range(new RangeOp(range)).Value.Kvs
        .OrderBy(static kv => kv.ModRevision)
        .Select(static kv => Encoding.UTF8.GetString(kv.Value.Span));
}
