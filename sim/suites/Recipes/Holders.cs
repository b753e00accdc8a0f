using Vigil.Client.Concurrency;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Suites;

/// <summary>Tracks which workers believe that they hold something, and which wait for it.</summary>
/// <remarks>
/// Mutual exclusion only applies when no clocks drift. Otherwise the fencing number still protects what is written.
/// </remarks>
internal sealed class Holders(SimWorld world, VigilCluster cluster, int places)
{
    private readonly List<Holder> _all = [];

    /// <summary>For each worker that waits, whether it wants to be the only holder.</summary>
    private readonly List<bool> _waiting = [];

    /// <summary>A handover takes a few entries, and a member may apply each several syncs late.</summary>
    private readonly TimeSpan _handoverMax = (RecipeTest.Soon / 2) + (15 * cluster.SlowestSync);
    private TimeSpan _changed;
    private long _highest;
    private long _highestAlone;

    /// <summary>Counts a worker as waiting until its call has ended.</summary>
    public async Task<LockHandle?> WaitAsync(Task<LockHandle?> acquiring, bool isAlone)
    {
        CheckProgress();
        _waiting.Add(isAlone);
        try
        {
            return await acquiring;
        }
        finally
        {
            CheckProgress();
            _waiting.Remove(isAlone);
        }
    }

    /// <summary>Records that a worker holds it. Does nothing if the worker already knows that it has lost it.</summary>
    /// <returns>Whether the worker holds it.</returns>
    public bool Enter(string worker, LockHandle handle, bool isAlone)
    {
        if (handle.IsLost)
        {
            return false;
        }

        world.Reach(RecipeTest.Used);
        _all.RemoveAll(holder => holder.Handle.IsLost);
        if (!cluster.HasDrift)
        {
            if (!HasRoom(isAlone))
            {
                world.Fail("Exclusive", $"{worker} holds with {handle.Fence}, and so do {string.Join(", ", _all)}");
            }

            if (handle.Fence <= _highestAlone || (isAlone && handle.Fence <= _highest))
            {
                world.Fail("Fenced", $"{worker} holds with {handle.Fence}, after a holder with {_highest}");
            }
        }

        _highest = Math.Max(_highest, handle.Fence);
        _highestAlone = isAlone ? Math.Max(_highestAlone, handle.Fence) : _highestAlone;
        _all.Add(new Holder(worker, handle, isAlone));
        return true;
    }

    /// <summary>Records that a worker is about to release it.</summary>
    public void Leave(LockHandle handle)
    {
        CheckProgress();
        _all.RemoveAll(holder => holder.Handle == handle);
    }

    private bool HasRoom(bool isAlone) => _all.Count < places && !_all.Exists(holder => holder.IsAlone || isAlone);

    /// <summary>Called before each change: workers must not have waited long while any of them could enter.</summary>
    private void CheckProgress()
    {
        var waited = cluster.Now - _changed;
        if (cluster.IsCalm && waited > _handoverMax && _waiting.Count > 0 && _waiting.TrueForAll(HasRoom))
        {
            world.Fail(
                VigilCluster.Progress,
                $"{_waiting.Count} workers waited {waited.TotalSeconds:0.0} s though a place was free");
        }

        _changed = cluster.Now;
    }

    private sealed record Holder(string Worker, LockHandle Handle, bool IsAlone)
    {
        public override string ToString() => $"{Worker} with {Handle.Fence}";
    }
}
