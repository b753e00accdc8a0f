using Vigil.Api;
using Vigil.Api.Peers;
using Vigil.Core;
using Vigil.Raft;
using Vigil.Seams;
using Vigil.Storage;

namespace Vigil.Replica;

/// <summary>
/// The replicated state machine: keys, leases, alarms, users and members. The same log produces the same state on
/// every member.
/// </summary>
/// <remarks>Only the node's loop changes it; its parts may be read from any thread.</remarks>
/// <param name="store">The key-value store.</param>
/// <param name="lessor">Times the leases.</param>
/// <param name="alarms">The raised alarms.</param>
/// <param name="auth">Users, roles and permissions.</param>
/// <param name="membership">The cluster's members.</param>
/// <param name="self">The id of this member.</param>
/// <param name="known">The newest log format version that this build supports.</param>
internal sealed class ReplicatedState(
    WatchableStore store,
    Lessor lessor,
    Alarms alarms,
    AuthStore auth,
    Membership membership,
    ulong self,
    int known)
{
    private readonly CommandGate _gate = new(store, lessor, auth);

    /// <summary>The index of the last entry that was in the log when this process started.</summary>
    private long _old;

    /// <summary>The term of that entry; one of a later term may replace it at a lower index.</summary>
    private long _oldTerm;

    /// <summary>The members whose attributes were in the log then, until those entries are applied.</summary>
    private HashSet<ulong> _publishers = [];

    /// <summary>The term in which the store's last epoch began.</summary>
    private long _epochTerm;

    /// <summary>Whether the state is a backup that has yet to skip revisions, and so accepts no command.</summary>
    public bool IsRestored { get; private set; }

    /// <summary>The index of the last applied entry. Entries up to it are never applied again.</summary>
    public long Applied { get; private set; }

    public WatchableStore Store => store;

    public Lessor Lessor => lessor;

    public Membership Membership => membership;

    public required LeaseCheckpoints LeaseCheckpoints { get; init; }

    public LeaseMemory LeaseMemory { get; } = new(lessor);

    /// <summary>Whether this member's data has been verified. Unlike the rest, it differs between members.</summary>
    public DataVerification Verification { get; } = new();

    /// <summary>Notes the entries recovered from the log, which may or may not be committed.</summary>
    /// <param name="entries">The recovered entries; none of them is applied yet.</param>
    /// <param name="last">The index of the last entry of the log, also when no entries were recovered.</param>
    public void Begin(IReadOnlyList<Entry> entries, long last)
    {
        (_old, _oldTerm) = (last, entries is [.., var newest] ? newest.Term : 0);
        _publishers =
            [.. entries.Where(entry => entry.Index > Applied).Select(EntryContent.FindPublisher).OfType<ulong>()];
        Verification.NoteRecovered(last);
        alarms.MarkRecovered();
        if (entries.Any(EntryContent.ChangesUsers))
        {
            auth.Begin();
        }
    }

    /// <summary>Whether a member has published its attributes, which it only does with entries on its disk.</summary>
    public bool HasRun(ulong member) =>
        _publishers.Contains(member) || membership.Find(member) is { ClientURLs.Count: > 0 };

    /// <summary>Whether an entry was in the log when this process started.</summary>
    public bool IsOld(Entry entry) => entry.Index <= _old;

    /// <summary>Advances past an entry that changes nothing.</summary>
    public void Skip(Entry entry) => Follow(entry);

    public ApplyResult Apply(Entry entry, StoreProposal proposal)
    {
        Follow(entry);
        if (IsRestored)
        {
            return new ApplyResult(default, Refusal: EtcdErrors.LeaderChanged);
        }

        if (entry.Term > _epochTerm)
        {
            // Each start has a new term, so a copy of the directory never continues the epoch of the original.
            store.BeginEpoch(NewHistory.EpochOf(proposal.Origin, proposal.Sequence));
            _epochTerm = entry.Term;
        }

        var result = proposal.Term == 0 || proposal.Term == entry.Term
            ? _gate.Apply(proposal.Command, proposal.Who)
            : new ApplyResult(new CommandResult(StoreError.LeaseNotFound, null));
        LeaseCheckpoints.Apply(proposal.Command, result.Store);
        return result;
    }

    /// <summary>Applies a proposal that is not a store command and was decoded successfully.</summary>
    public ApplyResult Apply(Entry entry, Proposal proposal)
    {
        Follow(entry);
        if (proposal.Leases is { } checkpoint)
        {
            return new ApplyResult(
                default, Refusal: LeaseCheckpoints.Apply(checkpoint) ? null : EtcdErrors.LeaderChanged);
        }

        switch (proposal.CommandCase)
        {
            case Proposal.CommandOneofCase.Alarm:
                var changed = alarms.Apply(proposal.Alarm, proposal.IsAutomatic);
                if (IsOld(entry))
                {
                    alarms.MarkRecovered();
                }

                return new ApplyResult(default, changed);
            case Proposal.CommandOneofCase.Member:
                TakeAttributes(proposal.Member);
                membership.SetVersion(proposal.Member.ID, Math.Max(1, proposal.Version));
                CheckVersion();
                return default;
            case Proposal.CommandOneofCase.Auth:
                return auth.Apply(proposal.Auth, entry.Index, isOld: IsOld(entry));
            case Proposal.CommandOneofCase.Skip:
                if (IsRestored || proposal.Skip.IsForced)
                {
                    var first = NewHistory.FirstRevision(proposal.Skip, store.CurrentRevision);
                    store.BeginEpoch(
                        NewHistory.EpochOf(proposal.Origin, proposal.Sequence), first, proposal.Skip.Uncommitted);
                    IsRestored = false;
                }

                return default;
            case Proposal.CommandOneofCase.None:
            default:
                throw Invariant.Unreachable("An entry of an unknown kind was applied.");
        }
    }

    /// <summary>Applies a membership change.</summary>
    /// <returns>
    /// Why the change conflicts with the current members, on every member alike; null if it was made.
    /// </returns>
    public EtcdError? Apply(Entry entry, ConfChange change, Api.Member member)
    {
        Follow(entry);
        var known = membership.Find(change.Node);
        if (change.Kind == ConfChangeKind.Remove)
        {
            if (known is null)
            {
                return EtcdErrors.MemberNotFound;
            }

            // Several removals may have been admitted concurrently, each while the other members were still there.
            if (!known.IsLearner && membership.List().Count(member => !member.IsLearner) == 1)
            {
                return EtcdErrors.MemberNotEnoughStarted;
            }

            membership.Remove(change.Node);
            CheckVersion();
            return null;
        }

        if (membership.IsRemoved(change.Node))
        {
            return EtcdErrors.MemberNotFound;
        }

        switch (change.Kind)
        {
            case ConfChangeKind.AddVoter when known is { IsLearner: true }:

                known.IsLearner = false;
                membership.Set(known);
                return null;
            case ConfChangeKind.Update when known is not null:
                if (membership.CheckPeerUrls(change.Node, member.PeerURLs) is { } refusal)
                {
                    return refusal;
                }

                known.PeerURLs.Clear();
                known.PeerURLs.Add(member.PeerURLs);
                membership.Set(known);
                return null;
            case ConfChangeKind.Update:
                return EtcdErrors.MemberNotFound;
            default:
                break;
        }

        if (known is not null)
        {
            return change.Kind == ConfChangeKind.AddVoter && member.PeerURLs.Count == 0
                ? EtcdErrors.MemberNotLearner
                : EtcdErrors.MemberExist;
        }

        if (membership.CheckPeerUrls(change.Node, member.PeerURLs) is { } other)
        {
            return member.PeerURLs.Count == 0 ? EtcdErrors.MemberNotFound : other;
        }

        membership.Set(member);
        return null;
    }

    /// <summary>Marks the current state for a snapshot; its segments are flushed later.</summary>
    public MemberSnapshot CaptureState()
    {
        var head = new MemberState { Applied = Applied, Auth = auth.Keep() };
        membership.Keep(head);
        head.Alarms.Add(alarms.List(AlarmType.None));
        head.AutomaticAlarms.Add(alarms.ListAutomatic());
        (head.IsCopy, head.EpochTerm, head.IsRestored) = (Verification.IsCopy, _epochTerm, IsRestored);
        var snapshot = new MemberSnapshot(head, store.Checkpoint(), LeaseCheckpoints.Keep()) { Scale = store.Scale };
        LeaseMemory.ReportNext(snapshot);
        return snapshot;
    }

    /// <summary>
    /// Validates a complete snapshot, and does the work of installing it that takes long and changes nothing.
    /// Thread-safe.
    /// </summary>
    /// <returns>The revision of the snapshot's store.</returns>
    /// <exception cref="InvalidDataException">The snapshot can't be installed; the message says why.</exception>
    public static long Prepare(MemberSnapshot snapshot, WatchableStore store, int known)
    {
        CheckVersion(snapshot.Head.Version, known);
        if (snapshot.Head.Members.Any(member => member.ID == 0)
            || snapshot.Store.Metadata.Leases.Any(
                lease => lease.Id == 0 || lease.Seconds is < 1 or > MvccStore.MaxLeaseSeconds))
        {
            throw new InvalidDataException("The member's snapshot has an invalid member or lease.");
        }

        try
        {
            snapshot.Built = store.Build(snapshot.Store);
        }
        catch (Exception e) when (e is not (InvalidDataException or OutOfMemoryException or StorageException))
        {
            // The checksum is right, but the events contradict each other. The half-built store is discarded.
            throw new InvalidDataException($"The member's snapshot is inconsistent: {e.Message}", e);
        }

        return snapshot.Store.Metadata.Revision;
    }

    /// <summary>Replaces the whole state with a snapshot.</summary>
    /// <param name="snapshot">The snapshot; its index becomes <see cref="Applied"/>.</param>
    /// <exception cref="InvalidDataException">The state contradicts itself; nothing was changed.</exception>
    public void Install(Snapshot snapshot)
    {
        var state = MemberSnapshot.Of(snapshot);
        var head = state.Head;
        if (head.IsCopy)
        {
            Verification.NoteCopy(snapshot.Index);
        }

        // Before the store: its watchers are woken, and must not read what they are no longer allowed to.
        auth.Replace(head.Auth);
        store.Install(state.Built ?? store.Build(state.Store));

        // The lessor still has the times of the previous leases.
        lessor.Promote(TimeSpan.Zero);
        alarms.Replace(head.Alarms, head.AutomaticAlarms);
        if (Applied < _old)
        {
            // It takes the place of entries that were in the log when this process started.
            alarms.MarkRecovered();
        }

        (_epochTerm, IsRestored) = (head.EpochTerm > 0 ? head.EpochTerm : snapshot.Term, head.IsRestored);
        membership.Replace(head);
        CheckVersion();
        LeaseCheckpoints.Replace(state.Times, snapshot.Term);
        AdvanceTo(snapshot.Index, snapshot.Term);
    }

    private void TakeAttributes(Api.Member attributes)
    {
        if (membership.Find(attributes.ID) is { } member)
        {
            member.Name = attributes.Name;
            member.ClientURLs.Clear();
            member.ClientURLs.Add(attributes.ClientURLs);
            membership.Set(member);
        }
    }

    /// <remarks>The removal of the last member with an older build raises the version. It is about to end.</remarks>
    private void CheckVersion()
    {
        if (!membership.IsRemoved(self))
        {
            CheckVersion(membership.Version, known);
        }
    }

    /// <summary>
    /// Refuses to continue when the cluster uses a newer log format: this build would skip entries that the others
    /// apply.
    /// </summary>
    /// <exception cref="InvalidDataException">The cluster's log format is newer than this build supports.</exception>
    private static void CheckVersion(int version, int known)
    {
        if (version > known)
        {
            throw new InvalidDataException(
                $"The other members write version {version} of the log, and this build reads up to {known}.");
        }
    }

    private void Follow(Entry entry)
    {
        Invariant.Holds(entry.Index == Applied + 1, "An entry was applied twice or out of order.");
        AdvanceTo(entry.Index, entry.Term);
        LeaseCheckpoints.Follow(entry.Term);
    }

    private void AdvanceTo(long index, long term)
    {
        Applied = index;
        if (index >= _old || term > _oldTerm)
        {
            _publishers.Clear();
        }
    }
}
