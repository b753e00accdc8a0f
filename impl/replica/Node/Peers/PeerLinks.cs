using Grpc.Core;
using Vigil.Raft;
using Vigil.Seams;
using Vigil.Storage;

namespace Vigil.Replica;

/// <summary>
/// The links to the other members. Used by the node's loop only, except for <see cref="Stop"/>, which is called after
/// the loop has ended.
/// </summary>
/// <remarks>
/// Large entries can delay the heartbeats of their stream for longer than an election timeout. A heartbeat or reply
/// that has to wait is therefore accompanied by a <i>contact</i> on a second stream, which only says that its sender is
/// alive. The heartbeat itself stays in order, because an early reply would make the leader repeat the entries.
/// </remarks>
internal sealed class PeerLinks(
    ulong cluster,
    NodeParts parts,
    NodeOptions options,
    Mailbox<INodeMail> mailbox,
    Supervisor supervisor,
    PeerRefusals refusals,
    SnapshotSaver snapshots,
    ReplicatedState machine)
{
    private readonly Api.Member _self = new()
    {
        ID = parts.Identity.MemberId,
        PeerURLs = { parts.Identity.PeerUrls },
    };

    private readonly SortedDictionary<ulong, PeerLink> _links = [];

    /// <summary>The links for contacts, which are only open while they are needed.</summary>
    private readonly SortedDictionary<ulong, ContactLink> _contactLinks = [];

    /// <summary>
    /// Members that this one's log does not list: those that it was configured with when it joined, and those that
    /// have sent it messages since. For example, a leader may have joined after the snapshot that it sends.
    /// </summary>
    private readonly SortedDictionary<ulong, Api.Member> _unlisted = [];

    /// <summary>Removed members, with the tick at which their removal was noticed.</summary>
    private readonly SortedDictionary<ulong, long> _leaving = [];

    /// <summary>
    /// Adds a member that has sent messages or was configured. Does nothing if there is a link to it.
    /// </summary>
    public void Meet(Api.Member peer)
    {
        if (peer.ID != _self.ID && peer.PeerURLs.Count > 0 && !_links.ContainsKey(peer.ID))
        {
            _unlisted[peer.ID] = peer;
            Begin(peer);
        }
    }

    /// <summary>Opens links to new members and schedules links to removed ones to be closed.</summary>
    /// <remarks>
    /// Links to removed members stay open for an election time-out, so that they still receive the message that
    /// commits their removal. Otherwise a client that requested the removal from that member itself would be told
    /// that it failed.
    /// </remarks>
    public void Follow(Membership membership, long ticks)
    {
        // The WAL of a standalone member may name members that were removed later.
        var members = options.IsStandalone ? [] : membership.List();
        foreach (var member in members.Where(member => member.ID != _self.ID))
        {
            _unlisted.Remove(member.ID);
            _leaving.Remove(member.ID);
            if (_links.TryGetValue(member.ID, out var link) && !link.Member.PeerURLs.SequenceEqual(member.PeerURLs))
            {
                End(link);
            }

            if (!_links.ContainsKey(member.ID))
            {
                Begin(member);
            }
        }

        foreach (var gone in _links.Keys.Where(IsGone))
        {
            _unlisted.Remove(gone);
            _leaving.TryAdd(gone, ticks);
        }

        bool IsGone(ulong id) =>
            membership.IsRemoved(id) || (!_unlisted.ContainsKey(id) && members.All(member => member.ID != id));
    }

    /// <summary>Closes the links to members that were removed at least an election time-out ago.</summary>
    public void CloseRemoved(long ticks)
    {
        foreach (var (gone, _) in _leaving.Where(left => ticks >= left.Value + options.ElectionTicks).ToList())
        {
            _leaving.Remove(gone);
            if (_links.TryGetValue(gone, out var link))
            {
                End(link);
            }
        }
    }

    /// <summary>Sends messages; those that can't be sent are lost, as on any network.</summary>
    public void Send(IReadOnlyList<Message> messages)
    {
        foreach (var message in messages)
        {
            var link = _links.GetValueOrDefault(message.To);
            if (link is { HasRun: false })
            {
                link.HasRun = machine.HasRun(message.To);
            }

            var isHeartbeat = message.Kind is MessageKind.Heartbeat or MessageKind.HeartbeatReply;
            if (isHeartbeat && link?.BytesAhead >= parts.Memory.Plan.DelayingBytes)
            {
                Contact(message.To, message.Term);
            }

            if (message.Snapshot is null)
            {
                link?.Add(message);
            }
            else if (link is not null && snapshots.Latest is { } latest && latest.Index == message.Snapshot.Index
                && MaySendSnapshot())
            {
                var pin = parts.Store.Pins.Take();
                supervisor.Run("peer.snapshot", () => InstallAsync(link, message, latest, pin));
            }
            else
            {
                mailbox.Add(new SnapshotSent(message.To, message.Term, HasArrived: false));
            }
        }
    }

    /// <summary>Tells a member that this member is alive in a term, ahead of the entries that wait.</summary>
    public void Contact(ulong id, long term) => OpenContacts(id)?.Contact(term);

    /// <summary>Tells a follower that its write is not appended, ahead of the entries that wait.</summary>
    public void RejectWrite(ulong id, long term, ulong sequence) => OpenContacts(id)?.RejectWrite(term, sequence);

    /// <summary>Counts a tick, and closes the links that had no contact to send for an election timeout.</summary>
    public void CloseIdleContacts()
    {
        foreach (var (id, contact) in _contactLinks.ToList())
        {
            if (++contact.IdleTicks > options.ElectionTicks)
            {
                EndContacts(id);
            }
        }
    }

    /// <summary>Greets all other members to find out whether this one was removed.</summary>
    public void Greet()
    {
        foreach (var link in _links.Values)
        {
            link.Greet();
        }
    }

    /// <summary>Closes all links.</summary>
    public void Stop()
    {
        foreach (var link in _links.Values.ToList())
        {
            End(link);
        }
    }

    /// <summary>Whether an exception means that an address is invalid.</summary>
    internal static bool IsInvalidAddress(Exception failure) =>
        failure is FormatException or ArgumentException or InvalidOperationException or NotSupportedException;

    /// <remarks>A snapshot would replace the receiver's data, which may be the last correct copy.</remarks>
    private bool MaySendSnapshot() => !options.ComparesData
        || machine.Verification.IsUndisputed([.. machine.Membership.List().Select(static member => member.ID)]);

    private void Begin(Api.Member member)
    {
        CallInvoker invoker;
        try
        {
            invoker = parts.Connector.Connect(member);
        }
        catch (Exception e) when (IsInvalidAddress(e))
        {
            // The log may contain an invalid address. The cluster continues without this member.
            refusals.Unreachable(member.ID, e.Message);
            return;
        }

        var link = new PeerLink(cluster, _self, member, invoker, options, parts.Time)
        {
            OnUnreachable = () =>
            {
                parts.Observer?.Unreachable(member.ID);
                mailbox.Add(new PeerUnreachable(member.ID));
            },
            OnDoubt = () => mailbox.Add(new PeerUnreachable(member.ID)),
            OnRemoved = () => mailbox.Add(new RemovalReported()),
            Verification = machine.Verification,
            MaxEntryBytes = parts.Memory.Plan.PeerEntryBytes,
            OnRefused = parts.OnRefused,
            Observer = parts.Observer,
        };
        _links.Add(member.ID, link);
        supervisor.Keep("peer.send", link.RunAsync, options.ElectionTimeout, parts.Time, link.Ending);
    }

    /// <summary>Returns the link for the contacts with a member; null if the member is unknown.</summary>
    private PeerLink? OpenContacts(ulong id)
    {
        if (!_contactLinks.ContainsKey(id) && _links.TryGetValue(id, out var main))
        {
            main.ContactInvoker ??= parts.Connector.Connect(main.Member);
            var link = new PeerLink(cluster, _self, main.Member, main.ContactInvoker, options, parts.Time)
            {
                Verification = machine.Verification,
                Observer = parts.Observer,
            };
            _contactLinks.Add(id, new ContactLink(link));
            supervisor.Keep("peer.contact", link.RunAfterPauseAsync, options.ElectionTimeout, parts.Time, link.Ending);
        }

        var contact = _contactLinks.GetValueOrDefault(id);
        contact?.IdleTicks = 0;
        return contact?.Link;
    }

    private void End(PeerLink link)
    {
        _links.Remove(link.Member.ID);
        link.Stop();
        EndContacts(link.Member.ID);
    }

    private void EndContacts(ulong id)
    {
        _contactLinks.Remove(id, out var contact);
        contact?.Link.Stop();
    }

    private async Task InstallAsync(PeerLink link, Message message, Snapshot snapshot, IDisposable pin)
    {
        var hasArrived = false;
        try
        {
            hasArrived = await link.InstallAsync(message, snapshot);
        }
        catch (StorageException damaged)
        {
            // This member can neither send this snapshot nor restart from it, so the operator must know at once.
            mailbox.Add(new StorageFailed(damaged));
        }
        finally
        {
            pin.Dispose();
            mailbox.Add(new SnapshotSent(link.Member.ID, message.Term, hasArrived));
        }
    }

    private sealed class ContactLink(PeerLink link)
    {
        public PeerLink Link => link;

        public int IdleTicks { get; set; }
    }
}
