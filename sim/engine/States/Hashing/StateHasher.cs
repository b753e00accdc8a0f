using System.Collections.Concurrent;

namespace Vigil.Sim.Engine;

/// <summary>Hashes states for any number of threads. The parameters are those of <see cref="HeapHasher"/>.</summary>
internal sealed class StateHasher(HashRules rules, bool tracksIdentity = true)
{
    private readonly ConcurrentBag<HeapHasher> _idle = [];

    /// <inheritdoc cref="HeapHasher.Hash"/>
    public ulong Hash(object root)
    {
        var hasher = _idle.TryTake(out var idle) ? idle : new HeapHasher(rules, tracksIdentity);
        var hash = hasher.Hash(root);
        _idle.Add(hasher);
        return hash;
    }
}
