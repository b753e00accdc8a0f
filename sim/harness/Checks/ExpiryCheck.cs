using Vigil.Core;
using Vigil.Raft;
using Vigil.Replica;

namespace Vigil.Sim.Harness;

/// <summary>
/// Checks that no lease expires at the beginning of a term. Its leader gives each an election time-out at least, so no
/// client has to renew the lease at the right moment.
/// </summary>
/// <param name="name">The member's name.</param>
/// <param name="clock">Its clock.</param>
/// <param name="electionTimeout">Its election time-out.</param>
/// <param name="fail">Called for each violation.</param>
internal sealed class ExpiryCheck(string name, TimeProvider clock, TimeSpan electionTimeout, Action<Law, string> fail)
{
    private (long Term, long Since) _led;

    /// <summary>Notes that the member leads.</summary>
    public void OnElected(long term) => _led = (term, clock.GetTimestamp());

    /// <summary>Checks an entry that the member has applied.</summary>
    public void OnApplied(Entry entry, EntryContent content, ApplyResult result)
    {
        if (entry.Term == _led.Term && content.Command is { Command: RevokeLeaseCommand { Grant: not 0 } expiry }
            && result.Store.Value is LeaseRevokeResult
            && clock.GetElapsedTime(_led.Since) is var led && led < electionTimeout
            && led.TotalSeconds < MvccStore.MinLeaseSeconds)
        {
            fail(Law.LeaseKept, $"Lease {expiry.Id} expires {led.TotalSeconds:0.0##} s after {name} was elected.");
        }
    }
}
