using Vigil.Sim.Engine;

namespace Vigil.Sim.RaceFinder;

/// <summary>Finds the data races of one execution.</summary>
/// <remarks>
/// Two threads race when both are about to use the same object, at least one of them to write, and either may
/// continue first. A thread that is stopped before such a use is registered here, and compared with the threads that
/// reach the same object meanwhile. So every reported race is real; a race is missed if no execution stops a thread
/// at the right place.
/// </remarks>
internal sealed class RaceDetector
{
    private readonly List<Stopped> _stopped = [];

    /// <summary>Called with each race, every time it is seen.</summary>
    public required Action<DataRace> OnRace { get; init; }

    /// <summary>
    /// Called before a thread uses a shared object: reports the races with threads that are stopped before using it.
    /// </summary>
    public void Check(object? owner, SharedUse use)
    {
        foreach (var other in _stopped)
        {
            if (ReferenceEquals(other.Owner, owner) && other.Use.RacesWith(use) && other.CanContinue)
            {
                OnRace(new DataRace(other.Use, use));
            }
        }
    }

    /// <summary>Registers a thread that is stopped before a use, until <see cref="Remove"/>.</summary>
    public Stopped Stop(object? owner, SharedUse use, SimProcess? process)
    {
        var stopped = new Stopped(owner, use, process);
        _stopped.Add(stopped);
        return stopped;
    }

    /// <summary>Called when a stopped thread continues.</summary>
    public void Remove(Stopped stopped) => _stopped.Remove(stopped);

    /// <summary>
    /// A thread that is stopped before a use. Compared by reference, because owners may define an equality of their
    /// own.
    /// </summary>
    internal sealed class Stopped(object? owner, SharedUse use, SimProcess? process)
    {
        public object? Owner => owner;

        public SharedUse Use => use;

        /// <summary>False once the thread's process has been killed.</summary>
        public bool CanContinue => process?.IsAlive != false;
    }
}
