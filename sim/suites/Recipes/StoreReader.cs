using Vigil.Sim.Etcd;

namespace Vigil.Sim.Harness.Suites.Recipes;

/// <summary>Reads the keys in the workers' namespace.</summary>
internal sealed class StoreReader(SimEtcd etcd)
{
    /// <summary>The value of a key; null when it does not exist.</summary>
    public string? Read(string key) => etcd.Contents("").GetValueOrDefault(RecipeWorker.Namespace + key);

    /// <summary>The values of all keys with a prefix, in the order in which they were written.</summary>
    public IReadOnlyList<string> ReadAll(string prefix) =>
    [
        .. etcd.Events(RecipeWorker.Namespace + prefix).Reverse().DistinctBy(static change => change.Key).Reverse()
            .Select(static change => change.Value).OfType<string>(),
    ];
}
