using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Suites;

/// <summary>Tracks which worker may consider a lock its own, and until when, to check mutual exclusion.</summary>
/// <remarks>
/// A worker measures its time from before it requested the lease, so it stops before the lease can expire. The
/// fencing number must grow with each owner, so that the protected resource can reject earlier ones.
/// </remarks>
internal sealed class Ownership(SimWorld world, VigilCluster cluster)
{
    /// <summary>The mark that a worker owned the lock.</summary>
    public const string Owned = nameof(Owned);

    /// <summary>The time to live of the workers' leases.</summary>
    public static readonly TimeSpan Ttl = TimeSpan.FromSeconds(30);

    private readonly SortedDictionary<string, TimeSpan> _owners = new(StringComparer.Ordinal);
    private long _highest;

    /// <summary>
    /// Records that a worker owns the lock. Does nothing if the worker's time is already over, which it knows.
    /// </summary>
    /// <returns>Whether the worker owns the lock.</returns>
    public bool Take(string worker, long fence, TimeSpan until)
    {
        if (until <= cluster.Now)
        {
            return false;
        }

        foreach (var (other, end) in _owners)
        {
            if (end > cluster.Now)
            {
                world.Fail("Exclusive", $"{worker} owns the lock with {fence}, and so does {other}");
            }
        }

        if (fence <= _highest)
        {
            world.Fail("Fenced", $"{worker} owns the lock with {fence}, after an owner with {_highest}");
        }

        world.Reach(Owned);
        _highest = fence;
        _owners[worker] = until;
        return true;
    }

    /// <summary>Records that a worker is about to release the lock.</summary>
    public void Leave(string worker) => _owners.Remove(worker);
}
