using Vigil.Replica;
using Vigil.Storage;

namespace Vigil.Sim.Harness;

/// <summary>Checks that a member has its data when it admits clients.</summary>
/// <param name="name">The name of the member.</param>
/// <param name="fail">Reports a violation.</param>
internal sealed class StartCheck(string name, Action<Law, string> fail)
{
    /// <summary>The last applied entry and the end of the WAL when the member last stopped gracefully.</summary>
    private (long Applied, (long Term, long Index) LogEnd) _stop;

    /// <summary>Records that the member has stopped gracefully.</summary>
    public void Stopped(ClusterNode node) => _stop = (node.Counted.Applied, node.Status.LogEnd);

    /// <summary>Records that the member has another directory, whose log can end like the one that it had.</summary>
    public void RolledBack() => _stop = default;

    /// <summary>Checks a member that is about to admit clients.</summary>
    /// <param name="node">The member's node.</param>
    /// <param name="recovered">What the member has read from its disk.</param>
    public void Admits(ClusterNode node, Recovered recovered)
    {
        var (applied, conf) = node.Counted;
        Require(recovered.HardState.Commit, "its WAL says is committed");
        if (recovered.Entries is not [.., var last])
        {
            return;
        }

        if (conf.Voters.SequenceEqual([node.Id]))
        {
            Require(last.Index, "it may have acknowledged as the only voter");
        }

        // An operator may have replaced the directory since the stop.
        if (_stop.LogEnd == (last.Term, last.Index))
        {
            Require(_stop.Applied, "it had applied before a graceful stop");
        }

        void Require(long index, string reason)
        {
            if (applied < index)
            {
                fail(Law.StartsWithData, $"{name} admits clients at entry {applied}, before {index}, which {reason}.");
            }
        }
    }
}
