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

        var seen = new Seen(owner, use, _steps.Count - 1, scheduler.Posted, Locks?.FindHeld() ?? 0);
        if (latest.CountInStepUnlessRepeated(seen) is not { } mine)
        {
            return;
        }

        // Most uses are reads of what nobody writes, or belong to places that are all known.
        if ((use.MayWrite || latest.HasWrite)
            && (latest.HasUnknown || !sites.Contains(use) || sites.Unprotected is not null))
        {
            FindConflicts(seen, latest);
        }

        if (mine < RememberedPerStep)
        {
            latest.Add(seen, isKnown: sites.Contains(use));
        }
    }

    private void FindConflicts(in Seen seen, Latest latest)
    {
        var use = seen.Use;
        foreach (ref readonly var earlier in CollectionsMarshal.AsSpan(latest.Uses))
        {
            if (!ReferenceEquals(earlier.Owner, seen.Owner) || earlier.Step == seen.Step
                || !(use.MayWrite || earlier.Use.MayWrite))
            {
                continue;
            }

            var unprotected = (seen.Held & earlier.Held) == 0 ? sites.Unprotected : null;
            var isNew = !(sites.Contains(use) && sites.Contains(earlier.Use))
                || unprotected?.IsInformative(earlier.Use, use) == true;
            if (isNew && !HasLedTo(earlier, seen.Step))
            {
                sites.Add(earlier.Use);
                sites.Add(use);
                unprotected?.Add(earlier.Use, use);
            }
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

    /// <summary>The latest uses of one field, in a ring.</summary>
    private sealed class Latest
    {
        private int _added;

        public List<Seen> Uses { get; } = [];

        /// <summary>Whether any use so far may have written.</summary>
        public bool HasWrite { get; private set; }

        /// <summary>Whether any use so far was at a place that the search didn't know.</summary>
        public bool HasUnknown { get; private set; }

        /// <summary>Counts the uses in the step of a new use; null if one of them equals that use.</summary>
        public int? CountInStepUnlessRepeated(in Seen seen)
        {
            var uses = CollectionsMarshal.AsSpan(Uses);
            for (var count = 0; count < uses.Length; count++)
            {
                ref readonly var earlier = ref uses[(_added - 1 - count) % Remembered];
                if (earlier.Step != seen.Step)
                {
                    return count;
                }

                if (ReferenceEquals(earlier.Owner, seen.Owner) && earlier.Use == seen.Use
                    && earlier.Posted == seen.Posted)
                {
                    return null;
                }
            }

            return uses.Length;
        }

        public void Add(in Seen seen, bool isKnown)
        {
            HasWrite |= seen.Use.MayWrite;
            HasUnknown |= !isKnown;
            if (_added < Remembered)
            {
                Uses.Add(seen);
            }
            else
            {
                Uses[_added % Remembered] = seen;
            }

            _added++;
        }
    }
}
