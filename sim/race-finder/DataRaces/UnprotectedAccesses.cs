namespace Vigil.Sim.RaceFinder;

/// <summary>The accesses that conflicted without a common lock, over all executions of a search.</summary>
/// <remarks>This is the lockset rule of Eraser (Savage et al., 1997). It only guides the search.</remarks>
internal sealed class UnprotectedAccesses
{
    /// <summary>The number of scenarios in which a suspected data race is tried.</summary>
    private const int MaxScenarios = 3;

    private readonly HashSet<string> _sites = new(StringComparer.Ordinal);
    private readonly SharedUseSet _uses = new();
    private readonly Dictionary<DataRace, int> _scenarios = [];
    private DataRace? _suspect;

    /// <summary>Whether a site has had a conflict without a common lock.</summary>
    public bool Contains(SharedSite site) => _sites.Contains(site.Use.Site);

    /// <summary>Whether an access has had a conflict without a common lock.</summary>
    public bool Contains(SharedUse use) => _uses.Contains(use);

    /// <summary>Whether <see cref="Add"/> could learn anything from two accesses.</summary>
    public bool IsInformative(SharedUse earlier, SharedUse later) =>
        earlier.RacesWith(later) || !_uses.Contains(earlier) || !_uses.Contains(later);

    /// <summary>Adds two conflicting accesses of the current execution.</summary>
    public void Add(SharedUse earlier, SharedUse later)
    {
        _uses.Add(earlier);
        _uses.Add(later);
        _sites.Add(earlier.Site);
        _sites.Add(later.Site);
        if (!earlier.RacesWith(later))
        {
            return;
        }

        var race = new DataRace(earlier, later);
        var fewest = _suspect is null ? MaxScenarios : _scenarios.GetValueOrDefault(_suspect);
        if (_scenarios.GetValueOrDefault(race) < fewest)
        {
            _suspect = race;
        }
    }

    /// <summary>Forgets the suspect of the previous execution.</summary>
    public void BeginExecution() => _suspect = null;

    /// <summary>Takes the least tried data race that the last execution suggests; null for none.</summary>
    public DataRace? TakeSuspect()
    {
        if (_suspect is not null)
        {
            _scenarios[_suspect] = _scenarios.GetValueOrDefault(_suspect) + 1;
        }

        return _suspect;
    }
}
