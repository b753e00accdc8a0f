using Vigil.Sim.Engine;

namespace Vigil.Sim.RaceFinder;

/// <summary>A schedule of two calls with at most one preemption.</summary>
/// <param name="IsReversed">Whether the call of the second thread starts first.</param>
/// <param name="Site">The site of the access before which a thread is preempted; null for no preemption.</param>
/// <param name="Visit">The visit of that site at which the thread is preempted, from 1.</param>
internal sealed record PairSchedule(bool IsReversed, string? Site = null, int Visit = 0);

/// <summary>Follows a <see cref="PairSchedule"/>.</summary>
/// <remarks>
/// One call runs, together with all background work. The other call starts at the preemption, or when nothing else
/// can run. The preempted thread continues when nothing else can run. Other steps run in the order of their arrival.
/// </remarks>
/// <param name="schedule">The schedule.</param>
/// <param name="input">The site of the generated input that has the two calls.</param>
/// <param name="seed">The seed of all choices that don't concern threads.</param>
internal sealed class PairChooser(PairSchedule schedule, string input, ulong seed) : IChooser
{
    /// <summary>After this many steps nothing is postponed, because a loop may be polling for that work.</summary>
    private const int MaxPostponements = 500;

    private readonly RandomWalk _chance = new(seed);
    private long? _laterCall;
    private int _postponements;

    /// <summary>The number of visits of the schedule's site. A retry after a conflict adds visits.</summary>
    public int Visits { get; private set; }

    /// <summary>Whether the preemption has happened.</summary>
    public bool HasPreempted { get; private set; }

    /// <summary>Whether the test has reached the check of the two calls, and no later check.</summary>
    public bool IsAtPair { get; private set; }

    /// <inheritdoc/>
    public int Choose(ChoiceKind kind, string site, int bound)
    {
        if (GeneratedInputs.IsSite(site))
        {
            IsAtPair = site == input;
        }

        if (IsAtPair && site == schedule.Site && ++Visits == schedule.Visit)
        {
            HasPreempted = true;
            return 1;
        }

        return kind == ChoiceKind.Step ? 0 : _chance.Choose(kind, site, bound);
    }

    /// <inheritdoc/>
    public int ChooseStep(ReadOnlySpan<Step> enabled)
    {
        if (IsAtPair)
        {
            // A check makes its first choice right after it has queued its threads.
            _laterCall ??= enabled[schedule.IsReversed ? ^2 : ^1].Sequence;
        }

        for (var index = 0; index < enabled.Length && _postponements < MaxPostponements; index++)
        {
            if (!IsPostponed(enabled[index]))
            {
                _postponements += index > 0 ? 1 : 0;
                return index;
            }
        }

        return 0;
    }

    private bool IsPostponed(Step step) =>
        step.State is Wakeup { IsPause: true } or Wakeup { IsYield: true }
        || (step.Sequence == _laterCall && !HasPreempted);
}
