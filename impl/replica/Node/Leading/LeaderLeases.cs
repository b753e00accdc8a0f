using Grpc.Core;
using Vigil.Core;
using Vigil.Raft;
using Vigil.Seams;

namespace Vigil.Replica;

/// <summary>
/// Lease expiry, which only the leader decides: it proposes to revoke expired leases, and every member applies that.
/// Used by the node's loop only.
/// </summary>
internal sealed class LeaderLeases(
    RaftNode raft,
    Lessor lessor,
    NodeOptions options,
    Proposals proposals,
    Mailbox<INodeMail> mailbox,
    Supervisor supervisor)
{
    /// <summary>Bounds the memory of the revocations that wait while the log doesn't advance.</summary>
    private const int MaxEnding = 2000;

    /// <summary>The number of revocations in progress. They end on any thread.</summary>
    private int _ending;

    /// <summary>The last term in which this member started to time leases.</summary>
    private long _promotedTerm;

    /// <summary>
    /// Whether this member leads and times leases. Between its election and <see cref="PromoteIfLeader"/>, its lease
    /// times are stale: from an earlier term as leader, or never set.
    /// </summary>
    private bool IsPromoted => raft.Role == RaftRole.Leader && _promotedTerm == raft.Term;

    /// <summary>
    /// Starts to time leases after an election; called before any request can see that this member leads.
    /// </summary>
    public void PromoteIfLeader()
    {
        if (raft.Role != RaftRole.Leader || IsPromoted)
        {
            return;
        }

        _promotedTerm = raft.Term;
        // The time that leases had left is not known here, so each gets its full TTL plus the election's time.
        lessor.Promote(options.ElectionTimeout);
    }

    /// <summary>Proposes to revoke expired leases, if this member times them.</summary>
    public void EndDue()
    {
        if (lessor.UntilDue() != TimeSpan.Zero)
        {
            return;
        }

        if (!IsPromoted)
        {
            return;
        }

        var term = raft.Term;
        foreach (var lease in lessor.TakeDue(Math.Min(lessor.LeasesAtOnce, MaxEnding - Volatile.Read(ref _ending))))
        {
            Interlocked.Increment(ref _ending);
            supervisor.Run("node.lease", () => EndAsync(lease, term));
        }
    }

    /// <summary>Makes a lease due again after its revocation failed, unless the term has changed since.</summary>
    public void NotEnded(LeaseNotEnded mail)
    {
        if (IsPromoted && _promotedTerm == mail.Term)
        {
            lessor.Overdue(mail.Lease);
        }
    }

    /// <param name="lease">The expired lease.</param>
    /// <param name="term">
    /// The term in which the lease was found expired. In a later term the entry has no effect, since a new leader may
    /// have renewed the lease.
    /// </param>
    private async Task EndAsync(LeaseGrant lease, long term)
    {
        var command = new RevokeLeaseCommand(lease.Id, lease.Grant);
        try
        {
            (await proposals.ProposeAsync(command, term, AuthInfo.Root, CancellationToken.None))
                .ValueOrThrow();
        }
        catch (RpcException)
        {
            // Not committed, or the outcome is unknown. Revoking it twice is harmless, and a later term restarts all
            // leases.
            mailbox.Add(new LeaseNotEnded(lease, term));
        }
        finally
        {
            Interlocked.Decrement(ref _ending);
        }
    }
}
