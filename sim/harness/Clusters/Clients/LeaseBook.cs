using Vigil.Model;

namespace Vigil.Sim.Harness;

/// <summary>The leases that the clients of an execution have requested, newest last.</summary>
internal sealed class LeaseBook
{
    private readonly SortedDictionary<long, HashSet<long>> _times = [];
    private readonly SortedDictionary<long, HashSet<Blob>> _keys = [];
    private long _newest;

    /// <summary>Returns an unused lease ID.</summary>
    public long Add() => ++_newest;

    /// <summary>
    /// Returns the ID of an earlier lease as <see cref="Find"/> does, or an unused ID if there is none.
    /// </summary>
    public long IdFor(int back) => Find(back) is not 0 and var id ? id : Add();

    /// <summary>
    /// Returns the ID of a requested lease: 1 for the last one, 2 for the one before, and so on; 0 if there is none.
    /// </summary>
    public long Find(int back) => back <= 0 ? 0 : Math.Max(0, _newest - back + 1);

    /// <summary>Records that a lease is about to be requested.</summary>
    public void Granting(long id, long seconds) => Of(_times, id).Add(seconds);

    /// <summary>Records that a key is about to be put with a lease.</summary>
    public void Putting(long id, Blob key) => Of(_keys, id).Add(key);

    /// <summary>The TTLs in seconds with which a lease was requested; empty if it never was.</summary>
    public IReadOnlySet<long> TimesOf(long id) => Of(_times, id);

    /// <summary>The keys that may be attached to a lease.</summary>
    public IReadOnlySet<Blob> KeysOf(long id) => Of(_keys, id);

    private static HashSet<T> Of<T>(SortedDictionary<long, HashSet<T>> book, long id)
    {
        if (!book.TryGetValue(id, out var here))
        {
            book.Add(id, here = []);
        }

        return here;
    }
}
