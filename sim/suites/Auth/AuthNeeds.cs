using Vigil.Model;

namespace Vigil.Sim.Suites;

/// <summary>The permissions that a request needs by etcd's rules.</summary>
/// <param name="Reads">The ranges that need read access.</param>
/// <param name="Writes">The ranges that need write access.</param>
internal sealed record AuthNeeds(IReadOnlyList<KeyRange> Reads, IReadOnlyList<KeyRange> Writes)
{
    /// <summary>Whether the request needs the role root.</summary>
    public bool IsOfOperators { get; init; }

    /// <summary>Whether the request continues after the permission check.</summary>
    public bool IsWatch { get; init; }

    /// <summary>
    /// Whether it needs permissions because of the keys attached to a lease; once the lease has ended, it needs none.
    /// </summary>
    public bool IsOfLease { get; init; }

    public override string ToString() => IsOfOperators
        ? "the role root"
        : $"to read {string.Join(" ", Reads)}, to write {string.Join(" ", Writes)}";
}
