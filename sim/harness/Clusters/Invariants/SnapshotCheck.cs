using Vigil.Server;

namespace Vigil.Sim.Harness;

/// <summary>Checks that a member that loads a snapshot gets the state that the log leads to at that entry.</summary>
/// <remarks>The history's oracle checks the keys. This check covers the state that clients see only rarely.</remarks>
/// <param name="fail">Reports a violation.</param>
internal sealed class SnapshotCheck(Action<Law, string> fail)
{
    private readonly Dictionary<long, MemberFields> _byEntry = [];
    private bool _hasEnded;

    /// <summary>Compares a member's state with the first state that was seen at the same entry.</summary>
    /// <param name="name">The name of the member.</param>
    /// <param name="assembly">The member.</param>
    /// <param name="moment">What the member has just done.</param>
    public void Observe(string name, MemberAssembly? assembly, string moment)
    {
        if (_hasEnded || assembly?.Node?.Counted.Applied is not ({ } entry and > 0))
        {
            return;
        }

        var state = new MemberFields($"{name} after {moment}", assembly);
        if (!_byEntry.TryAdd(entry, state) && state.FindDifference(_byEntry[entry]) is { } difference)
        {
            // The members would differ at every later snapshot too.
            End();
            fail(Law.MembersAgree, $"At entry {entry}, {difference}");
        }
    }

    /// <summary>Ends the check, because a member may have another log or damaged data from now on.</summary>
    public void End() => _hasEnded = true;
}
