using System.Runtime.InteropServices;
using Vigil.Sim.Engine;

namespace Vigil.Sim.RaceFinder;

/// <summary>
/// Finds the places at which a pause can matter: two steps use the same object there at nearly the same time, one of
/// them may write, and neither has led to the other.
/// </summary>
/// <remarks>
/// It guides a search, so it may err either way. It remembers only the latest uses of each field, because a table of
/// objects would give them hash codes, and so change the execution.
/// </remarks>
/// <param name="scheduler">The scheduler of one execution.</param>
/// <param name="sites">Receives the places.</param>
/// <param name="maxPause">The longest time for which a thread can stay paused.</param>
internal sealed class SharingDetector(Scheduler scheduler, SharedSites sites, TimeSpan maxPause) : IStepObserver
{
    /// <summary>The number of uses that are remembered for each field.</summary>
    private const int Remembered = 32;

    /// <summary>How many of them one step can take.</summary>
    private const int RememberedPerStep = 12;

    /// <summary>A step that is more causes away than this counts as unrelated.</summary>
    private const int MaxCauses = 200;

    private readonly Dictionary<StepId, int> _numbers = [];
    private readonly List<(int Cause, long Sequence, Lane Lane)> _steps = [];
    private readonly Dictionary<int, Latest> _latest = [];
    private SharedUse? _previous;
    private TimeSpan _now;

    /// <summary>The locks of the execution; null if the search does not track locks.</summary>
    public LockSets? Locks { get; } = sites.Unprotected is null ? null : new LockSets();

    /// <inheritdoc/>
    public void Began(Step step)
    {
        if (scheduler.Now - _now > maxPause)
        {
            // No pause lasts long enough for the earlier steps to matter.
            _latest.Clear();
            _numbers.Clear();
            _steps.Clear();
        }

        (_now, _previous) = (scheduler.Now, null);
        _numbers[step.Id] = _steps.Count;
        _steps.Add((_numbers.GetValueOrDefault(step.Cause, -1), step.Sequence, step.Lane));
    }

    /// <inheritdoc/>
    public void Using(object? owner, SharedUse use, string what)
    {
        if (scheduler.HasEnabled ? use.Owner != CodeOwner.Infrastructure : use.IsOwn && scheduler.IsDueWithin(maxPause))
        {
            sites.AddCandidate(use);
        }

        (var previous, _previous) = (_previous, use);
        if (use.IsOpaque)
        {
            // A write may publish state that this call has yet to produce.
            if (previous is { MayWrite: true, IsOpaque: false } && sites.Contains(previous))
            {
                sites.Add(use);
            }

            return;
        }

        if (!_latest.TryGetValue(use.Number, out var latest))
        {
            _latest.Add(use.Number, latest = new Latest());
        }

        var (step, mine, mayWrite) = (_steps.Count - 1, 0, use.MayWrite);
        var held = Locks?.FindHeld() ?? 0;
        foreach (ref readonly var earlier in CollectionsMarshal.AsSpan(latest.Uses))
        {
            var isSame = ReferenceEquals(earlier.Owner, owner);
            if (earlier.Step == step && isSame && earlier.Use == use && earlier.Posted == scheduler.Posted)
            {
                return;
            }

            mine += earlier.Step == step ? 1 : 0;
            if (!isSame || earlier.Step == step || !(mayWrite || earlier.Use.MayWrite))
            {
                continue;
            }

            var unprotected = (held & earlier.Held) == 0 ? sites.Unprotected : null;
            var isNew = !(sites.Contains(use) && sites.Contains(earlier.Use))
                || unprotected?.IsInformative(earlier.Use, use) == true;
            if (isNew && !HasLedTo(earlier, step))
            {
                sites.Add(earlier.Use);
                sites.Add(use);
                unprotected?.Add(earlier.Use, use);
            }
        }

        if (mine < RememberedPerStep)
        {
            latest.Add(new Seen(owner, use, step, scheduler.Posted, held));
        }
    }

    /// <summary>Whether a step follows from what the earlier step did after its use.</summary>
    private bool HasLedTo(Seen earlier, int step)
    {
        for (var causes = 0; causes < MaxCauses && step > earlier.Step; causes++)
        {
            var (cause, sequence, lane) = _steps[step];
            if (lane == _steps[earlier.Step].Lane || (cause == earlier.Step && sequence >= earlier.Posted))
            {
                return true;
            }

            step = cause;
        }

        return false;
    }

    /// <summary>A use in a step, with the number of steps that had been enabled before it, and its locks.</summary>
    private readonly record struct Seen(object? Owner, SharedUse Use, int Step, long Posted, uint Held);

    private sealed class Latest
    {
        private int _added;

        public List<Seen> Uses { get; } = [];

        public void Add(Seen seen)
        {
            if (Uses.Count < Remembered)
            {
                Uses.Add(seen);
            }
            else
            {
                Uses[_added++ % Remembered] = seen;
            }
        }
    }
}
