using Vigil.Seams;

namespace Vigil.Sim.Harness;

/// <summary>Makes the IDs of leases that the members of a cluster draw differ, even by equal choices.</summary>
/// <remarks>
/// Clients rely on it that no later lease gets the ID of one that has ended. Shrinking sets all random numbers to 0,
/// and would otherwise turn a failure into one that has this cause.
/// </remarks>
internal sealed class DistinctLeaseIds
{
    private long _drawn;

    /// <summary>The random numbers of one member.</summary>
    public IEntropy Of(IEntropy member) => new Entropy(this, member);

    private sealed class Entropy(DistinctLeaseIds ids, IEntropy member) : IEntropy
    {
        public int Next(string site, int bound) =>
            (int)((member.Next(site, bound) + (site == "lease.id" ? ids._drawn++ : 0)) % bound);
    }
}
