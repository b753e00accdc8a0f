using Grpc.Core;
using Vigil.Api.Peers;

namespace Vigil.Replica;

/// <summary>
/// Decides which senders may contact this member: the cluster's members, and those that other members confirm.
/// Thread-safe.
/// </summary>
/// <remarks>
/// A member that is behind may not know the current leader if it was added after this member's last applied entry, or
/// after the snapshot that it was sent. The sender's own claim is not trusted. This member searches its log for
/// unapplied membership changes, and then asks the members that it knows, at their known addresses. If all of those
/// were replaced while this member was away, it can't verify anybody: it has to be removed and added again.
/// </remarks>
internal sealed class Senders(
    Membership membership,
    NodeParts parts,
    NodeOptions options,
    Waiters waiters,
    Mailbox<INodeMail> mailbox)
{
    /// <summary>Guards <see cref="_named"/>; no other lock is taken while it is held.</summary>
    private readonly object _gate = new();

    /// <summary>Members that the log or other members have confirmed.</summary>
    private readonly SortedDictionary<ulong, Api.Member> _named = [];

    /// <summary>
    /// 1 while other members are being asked: only one round at a time, even when this member is flooded.
    /// </summary>
    private int _isInquiring;

    /// <summary>Whether a sender is a member, as far as this one can find out.</summary>
    /// <param name="id">The id that the sender claims.</param>
    /// <param name="ending">Cancels the check.</param>
    public async ValueTask<bool> AdmitsAsync(ulong id, CancellationToken ending)
    {
        if (membership.Contains(id) || Find(id) is not null)
        {
            return true;
        }

        if (await FindInLogAsync(id, ending) is { } added)
        {
            Add(added);
            return true;
        }

        if (Interlocked.Exchange(ref _isInquiring, 1) != 0)
        {
            return false;
        }

        try
        {
            return await InquireAsync(id, ending);
        }
        finally
        {
            Volatile.Write(ref _isInquiring, 0);
        }
    }

    /// <summary>
    /// Finds a confirmed member that the applied log does not list, with its addresses; null if there is none.
    /// </summary>
    public Api.Member? Find(ulong id)
    {
        lock (_gate)
        {
            return _named.GetValueOrDefault(id) ?? parts.KnownPeers.FirstOrDefault(peer => peer.ID == id);
        }
    }

    private async ValueTask<Api.Member?> FindInLogAsync(ulong id, CancellationToken ending)
    {
        try
        {
            return await waiters.WaitAsync(
                new SenderQuestion(id),
                options.ElectionTimeout,
                waiter => mailbox.Add((SenderQuestion)waiter, options.MaxMessages).ThrowIfRejected(),
                ending);
        }
        catch (RpcException)
        {
            // The loop is stalled or overloaded, so it could not process the message either.
            return null;
        }
    }

    private void Add(Api.Member member)
    {
        lock (_gate)
        {
            _named[member.ID] = member;
        }
    }

    private async Task<bool> InquireAsync(ulong id, CancellationToken ending)
    {
        var self = parts.Identity.MemberId;
        var others = membership.List();
        foreach (var other in (others.Count > 0 ? others : parts.KnownPeers).Where(member => member.ID != self))
        {
            if (await MembersOfAsync(other, ending) is not { } answer || answer.Cluster != parts.Identity.ClusterId)
            {
                continue;
            }

            if (answer.Members.FirstOrDefault(member => member.ID == id) is { PeerURLs.Count: > 0 } found)
            {
                Add(found);
                return true;
            }
        }

        return false;
    }

    private async Task<MembersAnswer?> MembersOfAsync(Api.Member other, CancellationToken ending)
    {
        using var timeout = new CancellationTokenSource(options.TickInterval, parts.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, ending);
        try
        {
            var client = new Peer.PeerClient(parts.Connector.Connect(other));
            using var call = client.MembersAsync(new MembersCall(), cancellationToken: either.Token);
            return await call.ResponseAsync;
        }
        catch (Exception e) when (e is RpcException or OperationCanceledException || PeerLinks.IsInvalidAddress(e))
        {
            // Another member may know.
            return null;
        }
    }
}
