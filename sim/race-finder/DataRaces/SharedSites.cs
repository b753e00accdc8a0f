namespace Vigil.Sim.RaceFinder;

/// <summary>
/// The places in code at which threads were seen to share something, over all executions of a search.
/// </summary>
internal sealed class SharedSites
{
    private readonly Dictionary<string, SharedSite> _bySite = new(StringComparer.Ordinal);
    private readonly List<SharedSite> _all = [];
    private readonly SharedUseSet _uses = new();
    private readonly SharedUseSet _candidates = new();

    /// <summary>
    /// The accesses that ran while other work was ready. A conflict may show only if a thread is preempted there.
    /// </summary>
    public IEnumerable<SharedUse> Candidates => _candidates.All.Where(use => !_uses.Contains(use));

    /// <summary>The places, in the order in which they were found.</summary>
    public IReadOnlyList<SharedSite> All => _all;

    /// <summary>The accesses that no lock protects; null while the search does not track locks.</summary>
    public UnprotectedAccesses? Unprotected { get; set; }

    /// <summary>Whether a use has been added.</summary>
    public bool Contains(SharedUse use) => _uses.Contains(use);

    /// <summary>Adds the place of a use, unless it is known.</summary>
    public SharedSite Add(SharedUse use)
    {
        _uses.Add(use);
        if (!_bySite.TryGetValue(use.Site, out var site))
        {
            _bySite.Add(use.Site, site = new SharedSite(use));
            _all.Add(site);
        }

        return site;
    }

    /// <summary>Adds an access to <see cref="Candidates"/>.</summary>
    public void AddCandidate(SharedUse use) => _candidates.Add(use);

    /// <summary>Adds both places of a race.</summary>
    public void AddRace(DataRace race) => Add(race.One).HasRaced = Add(race.Other).HasRaced = true;
}

/// <summary>A place in code at which threads share something.</summary>
/// <param name="use">One of the uses at that place.</param>
internal sealed class SharedSite(SharedUse use)
{
    /// <summary>One of the uses at that place.</summary>
    public SharedUse Use => use;

    /// <summary>Whether it was part of a data race.</summary>
    public bool HasRaced { get; set; }

    /// <summary>The number of executions in which threads could be paused there.</summary>
    public int Tries { get; set; }
}
