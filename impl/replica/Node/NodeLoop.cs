using Vigil.Raft;
using Vigil.Seams;
using Vigil.Storage;

namespace Vigil.Replica;

/// <summary>
/// The node's event loop. Each iteration takes the received messages and requests, advances Raft, writes to the disk,
/// applies committed entries and answers callers.
/// </summary>
/// <remarks>
/// The loop owns Raft, the log and the state machine; all other code posts to its mailbox and waits. One iteration
/// proposes everything that has arrived as one batch and writes it with one sync, while it applies what the previous
/// iteration made durable. So the more requests wait, the more of them share a sync.
/// </remarks>
internal sealed class NodeLoop
{
    private readonly NodeOptions _options;
    private readonly TimeProvider _time;
    private readonly List<PendingProposal> _proposed = [];

    /// <summary>The pins of the snapshots that this iteration has received.</summary>
    private readonly List<IDisposable> _received = [];
    private List<PendingRead> _read = [];
    private long _ticks;

    /// <summary>Timer ticks that no iteration has counted yet. Thread-safe.</summary>
    private int _newTicks;

    public NodeLoop(NodeOptions options, TimeProvider time) => (_options, _time) = (options, time);

    public required RaftNode Raft { get; init; }

    public required IRaftTicker Ticker { get; init; }

    public required PeerAdmission PeerAdmission { get; init; }

    public required PeerRefusals Refusals { get; init; }

    public required LogStore Storage { get; init; }

    public required Applier Applier { get; init; }

    public required Mailbox<INodeMail> Mailbox { get; init; }

    public required PeerLinks Links { get; init; }

    public required Proposals Proposals { get; init; }

    public required Reads Reads { get; init; }

    public required LeaderLeases Leases { get; init; }

    public required LeaseCheckpointer Checkpointer { get; init; }

    public required SnapshotSaver Snapshots { get; init; }

    public required LogBacklog Backlog { get; init; }

    public required ForwardedWrites Forwarded { get; init; }

    public required Defragmenter Defragmenter { get; init; }

    public required Leadership Leadership { get; init; }

    public required ReconfigChecks Reconfig { get; init; }

    public required AbsentMemberAlarms AbsentAlarms { get; init; }

    public required Attributes Attributes { get; init; }

    public required RemovedMemberShutdown RemovedMemberShutdown { get; init; }

    public required LoopWatchdog Watch { get; init; }

    /// <summary>Called after each iteration's work, before requests that depend on the leader are answered.</summary>
    public required Action OnStatus { get; init; }

    /// <inheritdoc cref="NodeParts.Observer"/>
    public INodeObserver? Observer { get; init; }

    private bool IsOnlyVoter => Raft.Conf.Voters is [var only] && only == Raft.Id;

    /// <summary>Counts a timer tick. Thread-safe.</summary>
    public void Tick()
    {
        Interlocked.Increment(ref _newTicks);
        Mailbox.Wake();
        Observer?.Ticked(Watch.IsStalledFor(NoLeaderSignal.ElectionTimeouts));
    }

    /// <summary>Runs until it is cancelled or this member was removed.</summary>
    /// <param name="onReplayed">Called once, when the committed entries of the WAL have been applied.</param>
    /// <param name="ending">Stops the loop.</param>
    /// <exception cref="IOException">The disk failed.</exception>
    public async Task<NodeEnd> RunAsync(Action onReplayed, CancellationToken ending)
    {
        var (lastRecovered, isReplaying) = (Raft.Log.Last, true);
        await Snapshots.DeleteLeftoversIfFullAsync();
        Applier.MembersChanged(_ticks);
        while (true)
        {
            if (isReplaying)
            {
                // Any replayed entry may leave this member as the only voter.
                CampaignIfAlone();
                if (HasReplayed(lastRecovered))
                {
                    isReplaying = false;
                    onReplayed();
                }
            }

            Backlog.Measure();
            if (!Raft.HasReady && !Backlog.CanContinue)
            {
                await Mailbox.WaitAsync();
            }

            Watch.Turned();
            if (ending.IsCancellationRequested)
            {
                await Storage.SaveCommitAsync(Raft.Log.Applied);
                return NodeEnd.Stopped;
            }

            var ticks = _ticks;
            Feed();
            Checkpointer.Announce();
            if (Raft.HasReady)
            {
                await DoAsync(Raft.Ready());
            }

            Leases.PromoteIfLeader();
            Checkpointer.Advance(_ticks);
            OnStatus();
            FollowLeader();
            Reads.Complete();
            Reconfig.Answer(_ticks);
            if (Defragmenter.IsActive)
            {
                await Defragmenter.AdvanceAsync();
            }

            Snapshots.BeginIfDue();
            ReleaseFiles(hasTicked: _ticks > ticks);
            if (RemovedMemberShutdown.IsOver(_ticks))
            {
                return NodeEnd.Removed;
            }
        }
    }

    /// <remarks>
    /// The commit index on disk lags behind the acknowledged writes. The only voter commits its whole WAL by itself,
    /// so it waits for that. Any other member would have to wait for a leader, which may need this member to start.
    /// </remarks>
    private bool HasReplayed(long lastRecovered) =>
        Raft.Log.Applied >= (IsOnlyVoter ? lastRecovered : Math.Min(lastRecovered, Raft.Log.Committed));

    private void Feed()
    {
        while (Backlog.TakeHeld() is { } held)
        {
            Read(held);
        }

        foreach (var mail in Mailbox.Take())
        {
            if (Backlog.TryAdmit(mail))
            {
                Read(mail);
            }
        }

        Proposals.Take(_proposed);
        _proposed.Clear();
        if (_read.Count > 0)
        {
            Reads.Take(_read, _ticks);
            _read = [];
        }

        // Ticks that accumulated during a slow disk write count as one election time-out at most.
        var ticks = Math.Min(Interlocked.Exchange(ref _newTicks, 0), _options.ElectionTicks);
        if (ticks > 0)
        {
            // Without this, an idle member would go on serving data that an operator has replaced.
            Storage.VerifyDirectory();
            Count(ticks);
        }
    }

    private void Read(INodeMail mail)
    {
        switch (mail)
        {
            case PendingProposal proposal: _proposed.Add(proposal); break;
            case PendingRead read: _read.Add(read); break;
            case PeerMessage peer: Step(peer); break;
            case PeerContact contact: Answer(contact); break;
            case PeerMet met: Links.Meet(met.Peer); break;
            case PeerUnreachable lost: Raft.ReportUnreachable(lost.Member); break;
            case SnapshotSent sent: End(sent); break;
            case StorageFailed failed: throw failed.ToException();
            case SegmentsCompacted: Snapshots.Prepared(); break;
            case SnapshotSaved saved: End(saved); break;
            case LogCompacted: Snapshots.Compacted(); break;
            case DefragmentCall call: Defragmenter.Add(call); break;
            case RemovalReported: RemovedMemberShutdown.Begin(_ticks); break;
            case LeaseNotEnded lease: Leases.NotEnded(lease); break;
            case LeaseRenewal renewal: Checkpointer.Renew(renewal); break;
            case CheckpointRequest request: Checkpointer.Request(request); break;
            case AttributesProposed: Attributes.Proposed(); break;
            case LeaderTransfer transfer: Leadership.Transfer(transfer); break;
            case SuccessorQuestion question: question.TrySetResult(Leadership.FindSuccessor()); break;
            case SenderQuestion question: question.TrySetResult(PeerAdmission.FindInLog(question.Sender)); break;
            case ReconfigQuestion question: Reconfig.Ask(question); break;
            default: throw Invariant.Unreachable("The message to the loop is of an unknown kind.");
        }
    }

    private void Answer(PeerContact contact)
    {
        Proposals.Rejected(contact.RejectedWrites);
        if (Raft.ReportContact(contact.Member, contact.Term))
        {
            Links.Contact(contact.Member, contact.Term);
        }
    }

    /// <remarks>A report from an earlier term is ignored: another snapshot may be on its way by now.</remarks>
    private void End(SnapshotSent sent)
    {
        if (sent.Term == Raft.Term)
        {
            Raft.ReportSnapshot(sent.Member, sent.HasArrived);
        }
    }

    private void End(SnapshotSaved saved)
    {
        Snapshots.Ended(saved);
        Observer?.SnapshotSaved(saved.Snapshot.Index, saved.Bytes);
    }

    /// <summary>By now, each snapshot that was received has been installed or ignored.</summary>
    private void ReleaseFiles(bool hasTicked)
    {
        _received.ForEach(static pin => pin.Dispose());
        _received.Clear();
        if (hasTicked)
        {
            Snapshots.DeleteUnused();
        }
    }

    private void Step(PeerMessage mail)
    {
        mail.Memory?.Dispose();
        if (mail.Pin is { } pin)
        {
            _received.Add(pin);
        }

        if (Forwarded.Admit(mail) is not { } admitted)
        {
            return;
        }

        if (PeerAdmission.Step(admitted) is { } reason)
        {
            Refusals.Add(reason, isForged: true);
            mail.Stream?.Refuse(reason);
        }
        else
        {
            Forwarded.SendBack(admitted.Message);
        }
    }

    private void Count(int ticks)
    {
        _ticks += ticks;
        TickRaft(Ticker.Count(Raft, ticks));
        Reads.Retry(_ticks);
        Leadership.Tick(_ticks);
        AbsentAlarms.Tick(_ticks);
        Links.CloseRemoved(_ticks);
        Links.CloseIdleContacts();
        Leases.EndDue();

        // Others take the attributes for proof that this member has had entries on its disk.
        Attributes.ProposeIfUnknown(Leadership.IsKnown && Raft.Log.Applied > RaftNode.FoundingIndex);
    }

    /// <remarks>
    /// The ticks of a stall came before the messages that were just read, and before the messages that Raft now
    /// sends. If a message or a tick resets the election timer, the other ticks aren't silence of the other members.
    /// </remarks>
    private void TickRaft(int ticks)
    {
        var raftTicks = Raft.HasJustResetTimer ? Math.Min(1, ticks) : ticks;
        for (var i = 0; i < raftTicks; i++)
        {
            Raft.Tick();
            if (Raft.HearsNobody)
            {
                // This member does not campaign, so nobody would ever tell it that it was removed.
                Links.Greet();
            }

            if (Raft.HasJustResetTimer)
            {
                return;
            }
        }
    }

    private async Task DoAsync(Ready ready)
    {
        if (ready.Loss is { } loss)
        {
            Observer?.EntriesLost(loss);
        }

        // A member exits when it learns that its removal is committed, so that news waits for the write.
        var savesCommit = MustSaveCommit(ready);
        Links.Send(savesCommit ? [] : ready.Messages);
        if (ready.Snapshot is { } snapshot)
        {
            await Storage.InstallSnapshotAsync(snapshot, ready.HardState ?? default);
            Applier.Install(snapshot, _ticks);
            Snapshots.Installed(snapshot);
            Observer?.SnapshotInstalled(snapshot.Index, snapshot.Length + MemberSnapshot.Of(snapshot).Store.Bytes);
        }

        if (savesCommit)
        {
            await WriteAsync(ready with { HardState = Raft.Hard });
            Links.Send(ready.Messages);
            ready = ready with { MustSync = false };
        }

        var writing = ready.MustSync ? WriteAsync(ready) : ValueTask.CompletedTask;

        // Committed entries are already durable, so they are applied while the disk writes.
        int applied;
        try
        {
            applied = Apply(ready.Committed);
        }
        finally
        {
            await writing;
        }

        Links.Send(ready.MessagesAfterSync);

        Reads.Confirmed(ready.Reads);
        Raft.Advance(unapplied: ready.Committed.Count - applied);
    }

    /// <remarks>
    /// A new commit index alone is not worth a write: it is learned again after a restart. But not by the last of two
    /// voters, which would wait for the vote of the one that it has removed.
    /// </remarks>
    private bool MustSaveCommit(Ready ready) => Raft.Conf.Voters.Count == 2 && (Raft.Role == RaftRole.Leader
        ? Raft.HasUnappliedChange
        : ready.Committed.Any(static entry => entry.Kind == EntryKind.ConfChange));

    /// <returns>The number of entries that were applied. The others wait for a snapshot to free memory.</returns>
    private int Apply(IReadOnlyList<Entry> committed)
    {
        if (committed.Count == 0)
        {
            return 0;
        }

        var begin = _time.GetTimestamp();
        var applied = 0;
        do
        {
            Applier.Apply(committed[applied++], _ticks);
        }
        while (applied < committed.Count && !Backlog.IsStoreFull);

        Observer?.TurnApplied(_time.GetElapsedTime(begin));
        return applied;
    }

    private async ValueTask WriteAsync(Ready ready)
    {
        var begin = _time.GetTimestamp();
        await Storage.AppendAsync(ready.HardState, ready.Entries, sync: true);
        Observer?.Synced(ready.Entries, _time.GetElapsedTime(begin));
    }

    private void FollowLeader()
    {
        var (hasLost, hasFound) = Leadership.Follow(_ticks);
        if (hasLost || hasFound)
        {
            Observer?.LeaderChanged(Raft.Term, Raft.Leader);
        }

        if (hasLost)
        {
            Reads.LeaderLost();
        }

        if (hasFound)
        {
            // Proposals that were held while there was no leader go out in the next iteration.
            Proposals.ProposeHeld();
            Reads.LeaderFound();
        }
    }

    /// <summary>Makes the only voter of a cluster the leader at once, without an election time-out.</summary>
    private void CampaignIfAlone()
    {
        for (var i = 0; i < 2 * _options.ElectionTicks && IsOnlyVoter; i++)
        {
            if (Raft.Role != RaftRole.Follower)
            {
                return;
            }

            Raft.Tick();
        }
    }
}
