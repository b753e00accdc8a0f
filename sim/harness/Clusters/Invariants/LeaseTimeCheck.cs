using Vigil.Replica;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Harness;

/// <summary>
/// Compares what clients were promised with the time that each member would give a lease if it led now. So no election
/// has to come at the right moment.
/// </summary>
internal sealed class LeaseTimeCheck(
    SimCluster cluster, HistoryRecorder history, Scheduler scheduler, Action<Law, string> fail)
{
    /// <summary>The highest index that any member has applied.</summary>
    private long _applied;

    private TimeSpan _checked;
    private bool _hasFailed;

    /// <summary>Checks the members once for each virtual time.</summary>
    public void AfterStep(Lane lane)
    {
        // An enumerator would be allocated for every step.
        var members = cluster.Members;
        for (var i = 0; i < members.Count; i++)
        {
            var member = members[i];
            if (member.Process == lane.Process && member.Node is { } stepped)
            {
                _applied = Math.Max(_applied, stepped.Counted.Applied);
            }
        }

        if (_hasFailed || scheduler.Now == _checked)
        {
            return;
        }

        _checked = scheduler.Now;
        foreach (var member in members)
        {
            // A leader applies all committed entries before it goes by them.
            if (member.Node is { LeaseCheckpoints.IsEmpty: false } node && node.Counted.Applied >= _applied)
            {
                Check(member.Name, node.LeaseCheckpoints);
            }
        }
    }

    private void Check(string name, LeaseCheckpoints times)
    {
        var early = times.Known.Where(one => history.IsTooShort(one.Lease.Id, one.Lease.Seconds, one.Left));
        foreach (var (lease, left, _) in early)
        {
            _hasFailed = true;
            fail(
                Law.LeaseKept,
                $"As the leader, {name} would give lease {lease.Id} only {left.TotalSeconds:0.0##} s at "
                + $"{scheduler.Now.TotalSeconds:0.0##} s, which is less than a client was promised.");
        }
    }
}
