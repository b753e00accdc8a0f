using Vigil.Sim.Engine;

namespace Vigil.Sim.RaceFinder;

/// <summary>
/// Chooses at random, but pauses threads rarely at a place that they pass often, and keeps them paused for long: a race
/// needs another thread to get through all of its part meanwhile.
/// </summary>
/// <remarks>How often and how long it pauses is itself drawn for each execution.</remarks>
internal sealed class PausingChooser : IChooser
{
    /// <summary>More pauses would make a long test exceed its limit of steps.</summary>
    private const int MaxPauses = 1000;

    private readonly Dictionary<string, int> _visits = new(StringComparer.Ordinal);
    private readonly RandomWalk _chance;

    /// <summary>A place's first visits pause with one of this many.</summary>
    private readonly int _visitsPerPause;

    /// <summary>After this many visits of a place, pauses get rarer in proportion.</summary>
    private readonly int _firstVisits;

    /// <summary>Any other step is this many times as likely as that of a paused thread.</summary>
    private readonly int _timeout;

    private readonly int _maxPauses = MaxPauses;
    private int _pauses;

    /// <param name="seed">The seed of its random choices.</param>
    public PausingChooser(ulong seed)
    {
        _chance = new RandomWalk(seed);
        (_visitsPerPause, _firstVisits, _timeout) = (2 << Draw(2), 2 << (2 * Draw(3)), 1 << (3 * Draw(4)));
    }

    /// <summary>Creates a chooser with few preemptions, after which the other threads run until they wait.</summary>
    /// <param name="seed">The seed of its random choices.</param>
    /// <param name="maxPauses">The maximum number of preemptions.</param>
    /// <param name="visitsPerPause">The mean number of preemption points up to a preemption.</param>
    public PausingChooser(ulong seed, int maxPauses, int visitsPerPause)
    {
        _chance = new RandomWalk(seed);
        (_maxPauses, _visitsPerPause) = (maxPauses, visitsPerPause);
        (_firstVisits, _timeout) = (MaxPauses, MaxPauses);
    }

    /// <inheritdoc/>
    public int Choose(ChoiceKind kind, string site, int bound)
    {
        if (site == SwitchPoints.TimeSite && Draw(1 + (_pauses / 2)) > 0)
        {
            // The time is not all spent on the first pauses of a long execution.
            return 0;
        }

        if (site == LongPauses.Site)
        {
            return Math.Min(1, Draw(4));
        }

        var isStop = Chance.IsStop(site);
        if (!isStop && !SharedUse.IsSite(site) && site != DelayedAnswer.Site)
        {
            return _chance.Choose(kind, site, bound);
        }

        // All locks have one site, and so have all answers: its visits say little about any of them.
        var visits = _visits[site] = _visits.GetValueOrDefault(site) + 1;
        var first = isStop || site == DelayedAnswer.Site ? _firstVisits * _firstVisits * 4 : _firstVisits;
        var pauses = _pauses < _maxPauses && Draw(_visitsPerPause * Math.Max(1, visits / first)) == 0;
        _pauses += pauses ? 1 : 0;
        return pauses ? bound - 1 : 0;
    }

    /// <inheritdoc/>
    public int ChooseStep(ReadOnlySpan<Step> enabled)
    {
        var sum = 0;
        foreach (var step in enabled)
        {
            sum += WeightOf(step);
        }

        var place = 0;
        for (var left = Draw(sum); (left -= WeightOf(enabled[place])) >= 0; place++)
        {
        }

        return place;
    }

    private int WeightOf(Step step) =>
        step.State is Wakeup { IsPause: true } or Wakeup { IsYield: true } or DelayedAnswer ? 1 : _timeout;

    private int Draw(int bound) => _chance.Choose(ChoiceKind.Step, "", bound);
}
