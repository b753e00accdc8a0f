using Vigil.Sim.Etcd;

namespace Vigil.Sim.Suites;

/// <summary>Reads the keys in the workers' namespace.</summary>
internal sealed class StoreReader(SimEtcd etcd)
{
    /// <summary>The value of a key; null when it does not exist.</summary>
    public string? Read(string key) => etcd.Contents("").GetValueOrDefault(RecipeWorker.Namespace + key);

    /// <summary>All changes to the keys with a prefix, in order.</summary>
    public IReadOnlyList<EtcdEvent> Events(string prefix) => etcd.Events(RecipeWorker.Namespace + prefix);

    /// <summary>The values of all keys with a prefix but the neighbors, in the order of their writes.</summary>
    public IReadOnlyList<string> ReadAll(string prefix) =>
    [
        .. Events(prefix).Reverse().DistinctBy(static change => change.Key).Reverse()
            .Select(static change => change.Value).OfType<string>()
            .Where(static value => value != RecipeWorker.Neighbor),
    ];
}
