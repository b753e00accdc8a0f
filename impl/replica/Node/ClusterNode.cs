using Vigil.Api;
using Vigil.Api.Peers;
using Vigil.Core;
using Vigil.Raft;
using Vigil.Seams;
using Vigil.Server;
using Vigil.Storage;

namespace Vigil.Replica;

/// <summary>
/// A member of a cluster: it takes part in Raft, keeps the log on its disk, and applies it to its copy of the store.
/// </summary>
/// <remarks>
/// This class is the entry point and assembles the parts. Calls arrive here on any thread and wait for
/// <see cref="NodeLoop"/> or for the leader. Every piece of state that outlives an iteration of the loop has one
/// owner. A single-member cluster runs the same code, without peers. Thread-safe.
/// </remarks>
internal sealed class ClusterNode : ICluster
{
    private readonly NodeParts _parts;
    private readonly NodeOptions _options;
    private readonly RaftNode _raft;
    private readonly ReplicatedState _machine;
    private readonly Waiters _waiters;
    private readonly Mailbox<INodeMail> _mailbox;
    private readonly Supervisor _supervisor;
    private readonly LoopWatchdog _watch;
    private readonly NoLeaderSignal _leaderless = new();
    private readonly Leadership _leadership;
    private readonly Proposals _proposals;
    private readonly Reads _reads;
    private readonly SnapshotSaver _snapshots;
    private readonly PeerLinks _links;
    private readonly MemberChanges _changes;
    private readonly LeaderOperations _leader;
    private readonly NoSpaceAlarm _noSpace;
    private readonly Applier _applier;
    private readonly PeerRefusals _refusals;
    private readonly Senders _senders;
    private readonly NodeLoop _loop;
    private readonly CancellationTokenSource _stopped = new();
    private volatile ClusterStatus _status;

    /// <summary>Creates a member from what was recovered from its disk.</summary>
    /// <param name="parts">The components that the member is made of.</param>
    /// <param name="recovered">The result of <see cref="LogOpener.OpenAsync"/>.</param>
    /// <param name="options">Its configuration.</param>
    /// <exception cref="InvalidDataException">The recovered snapshot is damaged.</exception>
    /// <exception cref="StorageException">One of its files is missing or damaged.</exception>
    public ClusterNode(NodeParts parts, Recovered recovered, NodeOptions options)
    {
        _parts = parts;
        _options = options;
        parts.Store.IsLogged = true;
        _machine = new ReplicatedState(
            parts.Store, parts.Lessor, parts.Alarms, parts.Auth, new Membership(), Id, options.Version)
        {
            LeaseCheckpoints = new LeaseCheckpoints(parts.Store, options.LeaseGrace, parts.Time)
            {
                Clock = parts.LeaseClock,
            },
        };
        if (recovered.Snapshot is { } snapshot)
        {
            parts.Storage.Values.Attach(MemberSnapshot.Of(snapshot).Store);
            _machine.Install(snapshot);
        }

        _raft = NewRaft(parts, recovered, options);
        _machine.Begin(recovered.Entries, _raft.Log.Last);
        _waiters = new Waiters(parts.Time);
        _mailbox = new Mailbox<INodeMail>();
        parts.Storage.Values.OnFailure = failure => _mailbox.Add(new StorageFailed(failure));
        _supervisor = new Supervisor(parts.Spawner, parts.OnFault);
        _watch = new LoopWatchdog(parts.Time, options.StallTimeout);
        _leadership = new Leadership(_raft, options, _leaderless, parts.Time);
        _proposals = new Proposals(Id, _raft, parts, options, _waiters, _mailbox)
        {
            RestoredRevision = () => _machine.IsRestored ? _machine.Store.CurrentRevision : null,
        };
        _reads = new Reads(_raft, _machine, parts, options, _waiters, _mailbox, _watch);
        _snapshots = new SnapshotSaver(_raft, _machine, parts.Storage, options, _mailbox, _supervisor, parts.Time);
        if (recovered.Snapshot is { } begun)
        {
            _snapshots.Recovered(begun);
        }

        _refusals = new PeerRefusals(parts.Time, parts.OnForged);
        _senders = new Senders(_machine.Membership, parts, options, _waiters, _mailbox);
        _links = new PeerLinks(ClusterId, parts, options, _mailbox, _supervisor, _refusals, _snapshots, _machine);
        _changes = new MemberChanges(this, _proposals, parts, options);
        _leader = new LeaderOperations(
            this, parts, options, _machine, _reads, _proposals, _changes, _waiters, _mailbox);
        _noSpace = new NoSpaceAlarm(Id, parts.Alarms, _proposals, _supervisor);
        var retirement = new RemovedMemberShutdown(Id, _machine.Membership, options);
        _applier = new Applier(_raft, _machine, parts, _proposals, _links, retirement, _refusals);
        _status = ReadStatus(wasJoining: !parts.IsClusterNew);
        _loop = new NodeLoop(options, parts.Time)
        {
            Raft = _raft,
            Ticker = parts.Ticker,
            PeerAdmission = new PeerAdmission(_raft, _machine, new LogConflicts(_raft, _machine, options, parts.Time)),
            Refusals = _refusals,
            Storage = parts.Storage,
            Applier = _applier,
            Mailbox = _mailbox,
            Links = _links,
            Proposals = _proposals,
            Reads = _reads,
            Leases = new LeaderLeases(_raft, parts.Lessor, options, _proposals, _mailbox, _supervisor),
            Checkpointer = new LeaseCheckpointer(_raft, _machine, options),
            Snapshots = _snapshots,
            Backlog = new LogBacklog(_raft, _snapshots, parts.Memory.Plan.BacklogBytes),
            Forwarded = new ForwardedWrites(_raft, _machine, options, _links),
            Defragmenter = new Defragmenter(_raft, _machine, parts.Storage, _snapshots, _mailbox.Wake),
            Leadership = _leadership,
            Reconfig = new ReconfigChecks(_raft, options),
            AbsentAlarms = new AbsentMemberAlarms(
                _raft, _machine.Membership, parts.Alarms, _proposals, _supervisor, options.ElectionTicks),
            Attributes = new Attributes(
                parts.Identity, options.Version, _machine.Membership, _proposals, _mailbox, _supervisor),
            RemovedMemberShutdown = retirement,
            Watch = _watch,
            Observer = parts.Observer,
            OnStatus = Publish,
        };
    }

    /// <summary>This member's id.</summary>
    public ulong Id => _parts.Identity.MemberId;

    /// <summary>The cluster's id.</summary>
    public ulong ClusterId => _parts.Identity.ClusterId;

    /// <inheritdoc/>
    /// <remarks>A member whose loop is stalled reports no leader: the others may have elected a new one.</remarks>
    public ClusterStatus Status => _watch.IsStalled ? _status with { Leader = 0 } : _status;

    /// <inheritdoc/>
    public long Term => _status.Term;

    /// <inheritdoc/>
    public CancellationToken Leaderless => _leadership.Token;

    /// <inheritdoc/>
    public IReadOnlyList<Api.Member> Members => _machine.Membership.List();

    /// <inheritdoc/>
    /// <remarks>
    /// A member that has joined and has received nothing yet returns the peers that it was configured with.
    /// </remarks>
    IReadOnlyList<Api.Member> ICluster.Members => Members is { Count: > 0 } listed ? listed : _parts.KnownPeers;

    /// <summary>This member's counters.</summary>
    public NodeStats Stats => new(
        _leadership.Changes,
        _proposals.Count,
        _proposals.Failed,
        _snapshots.Saved,
        _applier.Installed,
        _refusals.Count,
        _refusals.Skipped,
        _reads.Retried,
        _reads.Failed);

    /// <summary>Cancelled when the loop has ended; requests are no longer answered.</summary>
    public CancellationToken Stopped => _stopped.Token;

    /// <summary>The index of the last applied entry, and Raft's membership. For the simulation.</summary>
    internal (long Applied, ConfState Conf) Counted => (_machine.Applied, _raft.Conf);

    /// <summary>
    /// The requests that wait for an answer, and the abandoned ones that are still tracked. For the simulation.
    /// </summary>
    internal (int Waiting, int Forgotten) Unanswered =>
        (_waiters.Count + _proposals.Count, _proposals.Forgotten);

    /// <summary>The entries in memory. For the simulation.</summary>
    internal RaftLog Log => _raft.Log;

    /// <summary>The current and the removed members, as of the last applied entry.</summary>
    internal Membership Membership => _machine.Membership;

    /// <summary>For the simulation.</summary>
    internal AbsentMemberAlarms AbsentAlarms => _loop.AbsentAlarms;

    internal WatchableStore Store => _machine.Store;

    /// <inheritdoc cref="ReplicatedState.Verification"/>
    internal DataVerification Verification => _machine.Verification;

    /// <inheritdoc cref="Leadership.Lost"/>
    internal CancellationToken LeaderLost => _leadership.Lost;

    /// <summary>The times of leases that it would continue with as the leader. Only for the node's loop.</summary>
    internal LeaseCheckpoints LeaseCheckpoints => _machine.LeaseCheckpoints;

    /// <summary>Operations that only the leader can perform, when another member forwards them to this one.</summary>
    internal LeaderOperations Leader => _leader;

    /// <summary>
    /// Runs the member until it is stopped or removed from its cluster, or its disk fails. Called once.
    /// </summary>
    /// <param name="onReplayed">Called once, when the member has applied its WAL and may admit clients.</param>
    /// <param name="stopping">Stops the member: waiting requests fail with the error that the server stopped.</param>
    /// <returns>Why the member ended.</returns>
    /// <exception cref="IOException">The disk failed; nothing that was acknowledged is lost.</exception>
    public async Task<NodeEnd> RunAsync(Action onReplayed, CancellationToken stopping)
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        _watch.Turned();
        await using var ticking = _parts.Time.CreateTimer(
            static node => ((ClusterNode?)node)?.Tick(), this, _options.TickInterval, _options.TickInterval);
        foreach (var peer in _parts.KnownPeers)
        {
            Meet(peer.ID);
        }

        // Closing the mailbox rejects new requests and wakes the loop, which then sees the cancellation.
        await using var closing =
            ending.Token.UnsafeRegister(static node => ((ClusterNode?)node)?._mailbox.Close(), this);
        try
        {
            return await _loop.RunAsync(onReplayed, ending.Token);
        }
        finally
        {
            _mailbox.Close();
            _waiters.Close(EtcdErrors.Stopped.ToException());
            _stopped.Cancel();
            await ticking.DisposeAsync();
            _links.Stop();
            await _supervisor.IdleAsync();
            await _parts.Storage.Values.StopAsync();
            _parts.Storage.Dispose();
        }
    }

    /// <inheritdoc/>
    public ValueTask<CommandResult> ProposeAsync(StoreCommand command, CancellationToken cancellationToken)
    {
        CommandArguments.Check(command);
        return CommandResult.ReadAsync(ProposeAsync(command, AuthInfo.Root, cancellationToken));
    }

    /// <inheritdoc/>
    public async ValueTask<CommandResult> ProposeAsync(
        StoreCommand command, AuthInfo? who, CancellationToken cancellationToken) =>
        (await _proposals.ProposeAsync(command, term: 0, who, cancellationToken)).ValueOrThrow().Store;

    /// <inheritdoc/>
    public async ValueTask<string?> ChangeAuthAsync(AuthChange change, CancellationToken cancellationToken)
    {
        var proposal = new Proposal { Auth = change };
        return (await _proposals.ProposeAsync(proposal, change: null, cancellationToken)).ValueOrThrow().Token;
    }

    /// <inheritdoc/>
    public ValueTask ConfirmReadAsync(CancellationToken cancellationToken) => _reads.ConfirmAsync(cancellationToken);

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyList<AlarmMember>> AlarmAsync(
        AlarmRequest request, CancellationToken cancellationToken)
    {
        var proposal = new Proposal { Alarm = request };
        return (await _proposals.ProposeAsync(proposal, change: null, cancellationToken)).Alarms ?? [];
    }

    /// <inheritdoc/>
    public void RaiseNoSpace() => _noSpace.Raise();

    /// <inheritdoc/>
    public async ValueTask<long> KeepAliveAsync(long id, CancellationToken cancellationToken) =>
        (await RenewAsync([id], cancellationToken))[0];

    /// <inheritdoc/>
    public ValueTask<long[]> RenewAsync(long[] ids, CancellationToken cancellationToken) =>
        _leader.RenewAsync(ids, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<(long Granted, long Remaining)?> FindLeaseAsync(long id, CancellationToken cancellationToken) =>
        _leader.FindLeaseAsync(id, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<Api.Member> AddMemberAsync(
        IReadOnlyList<string> peerUrls, bool isLearner, CancellationToken cancellationToken) =>
        _changes.AddAsync(peerUrls, isLearner, cancellationToken);

    /// <inheritdoc/>
    public async ValueTask RemoveMemberAsync(ulong id, CancellationToken cancellationToken)
    {
        await _changes.RemoveAsync(id, cancellationToken);
        if (id == Id)
        {
            // This machine may be switched off as soon as the request is answered, so its messages get time to arrive.
            await LongTimers.DelayAsync(_options.ElectionTimeout / 2, _parts.Time, cancellationToken);
        }
    }

    /// <inheritdoc/>
    public ValueTask UpdateMemberAsync(ulong id, IReadOnlyList<string> peerUrls, CancellationToken cancellationToken) =>
        _changes.UpdateAsync(id, peerUrls, cancellationToken);

    /// <inheritdoc/>
    public ValueTask PromoteMemberAsync(ulong id, CancellationToken cancellationToken) =>
        _leader.PromoteAsync(id, cancellationToken);

    /// <inheritdoc/>
    public ValueTask MoveLeaderAsync(ulong id, CancellationToken cancellationToken) =>
        _leader.MoveAsync(id, cancellationToken);

    /// <summary>
    /// Transfers leadership to the most up-to-date voter, if this member leads. Without another voter, it writes the
    /// time left of the leases for its next start.
    /// </summary>
    /// <param name="cancellationToken">Stops waiting; the transfer may still complete.</param>
    /// <returns>Whether another member leads now.</returns>
    /// <exception cref="Grpc.Core.RpcException">No member took over in time, or this one has stopped.</exception>
    public ValueTask<bool> HandOverAsync(CancellationToken cancellationToken) =>
        _leader.HandOverAsync(cancellationToken);

    /// <summary>Removes the values that were scrubbed from all files. Takes as long as writing them again.</summary>
    /// <param name="cancellationToken">Stops waiting; the work goes on.</param>
    /// <exception cref="Grpc.Core.RpcException">This member has stopped.</exception>
    /// <returns>False if the disk has too little space for the work.</returns>
    internal async ValueTask<bool> DefragmentAsync(CancellationToken cancellationToken) =>
        await RequestAsync(new DefragmentCall(), cancellationToken);

    /// <summary>Completes after a turn of the loop, which a disk that hangs delays.</summary>
    internal ValueTask ProbeAsync(CancellationToken cancellationToken) => _reads.ConfirmInLoopAsync(cancellationToken);

    /// <summary>Frees the disk space that is cheap to free. See <see cref="DefragmentCall"/>.</summary>
    internal ValueTask<bool> ReclaimAsync(long toleratedLogBytes, CancellationToken cancellationToken) =>
        RequestAsync(new DefragmentCall { ToleratedLogBytes = toleratedLogBytes }, cancellationToken);

    private ValueTask<bool> RequestAsync(DefragmentCall request, CancellationToken cancellationToken) =>
        _waiters.WaitAsync(request, TimeSpan.FromDays(1), call => _mailbox.Add((INodeMail)call), cancellationToken);

    /// <summary>
    /// Opens a link to a member that has sent messages, even if this member's log does not list it yet.
    /// </summary>
    /// <param name="sender">An id that <see cref="Senders"/> admits; its addresses are taken from there.</param>
    internal void Meet(ulong sender)
    {
        if (!Membership.Contains(sender) && !Membership.IsRemoved(sender) && _senders.Find(sender) is { } member)
        {
            _mailbox.Add(new PeerMet(member), _options.MaxMessages);
        }
    }

    /// <summary>Decides which members may send messages to this one.</summary>
    internal Senders Senders => _senders;

    /// <summary>Counts and reports refused messages.</summary>
    internal PeerRefusals Refusals => _refusals;

    /// <summary>The components that the member is made of.</summary>
    internal NodeParts Parts => _parts;

    /// <summary>The member's configuration.</summary>
    internal NodeOptions Options => _options;

    /// <summary>Passes a contact to the loop, unless the loop is too far behind.</summary>
    internal void ReceiveContact(PeerContact contact) => _mailbox.Add(contact, _options.MaxMessages);

    /// <summary>Passes a message from another member to the loop.</summary>
    /// <param name="mail">A message that <see cref="PeerRules"/> has accepted.</param>
    /// <returns>False if it was dropped.</returns>
    internal bool Receive(PeerMessage mail)
    {
        // Waiting for memory would also delay the heartbeats of the same stream.
        if (mail.Message.EntryBytes is > 0 and var bytes)
        {
            _parts.Memory.Heap?.KeepRoom();
            mail = mail with { Memory = _parts.Memory.PeerEntries.TryReserve(bytes, holder: null) };
            if (mail.Memory is null)
            {
                _parts.Memory.PeerEntries.Report(Shortage.Dropped);
                return false;
            }
        }

        var isTaken = _mailbox.Add(mail, _options.MaxMessages) == EnqueueResult.Taken;
        if (!isTaken)
        {
            mail.Memory?.Dispose();
        }

        return isTaken;
    }

    /// <summary>Describes the state of Raft. Call it only while nothing else runs: in the simulation.</summary>
    internal string Describe() =>
        $"{_raft.Role} of term {_raft.Term}, log [{_raft.Log.First}, {_raft.Log.Last}], snapshot "
        + $"{_raft.Log.Snapshot?.Index}, committed {_raft.Log.Committed}, applied {_machine.Applied}, members "
        + $"{_raft.Conf}"
        + string.Concat(_raft.Conf.Voters.Concat(_raft.Conf.Learners).Select(node =>
            _raft.ProgressOf(node) is { } progress ? $"; {node:x}: {progress}" : ""));

    private static RaftNode NewRaft(NodeParts parts, Recovered recovered, NodeOptions options) => new(
        new RaftOptions
        {
            Id = parts.Identity.MemberId,
            ElectionTicks = options.ElectionTicks,
            ReadMode = options.ReadMode,
            MaxCommittedBytes = options.AppliedBytesMax,
            MaxMessageBytes = parts.Memory.Plan.AppendBytes,
            MaxInflight = parts.Memory.Plan.MaxInflightAppends,
        },
        parts.Entropy,
        recovered.HardState,
        recovered.Snapshot,
        recovered.Entries);

    /// <remarks>Called by the timer, so that it runs even while the loop is stalled.</remarks>
    private void Tick()
    {
        _loop.Tick();
        _leaderless.SetStalled(_watch.IsStalledFor(NoLeaderSignal.ElectionTimeouts));
        Expire();
    }

    private void Expire() => _waiters.Expire(begin => _leadership.TimeoutOf(begin).ToException());

    private void Publish() => _status = ReadStatus(_status.IsJoining);

    private ClusterStatus ReadStatus(bool wasJoining) =>
        new(_raft.Term, _raft.Leader, _raft.Log.Committed, _machine.Applied, IsLearner())
        {
            LogEnd = (_raft.Log.LastTerm, _raft.Log.Last),
            IsJoining = wasJoining && !HasPublished(),
            IsStarting = _leadership.Changes == 0,
        };

    /// <summary>Whether this member has applied its addition, and its log has the attributes it published.</summary>
    /// <remarks>
    /// The attributes follow all entries that were committed before the member first ran. Recovered attributes count
    /// before they are applied, because the commit index on disk lags, and a restart must not need a majority.
    /// <see cref="AuthStore.IsBehind"/> covers the users in that case.
    /// </remarks>
    private bool HasPublished() => Membership.Find(Id) is { } self
        && (_parts.Identity.ClientUrls.Count > 0 ? _machine.HasRun(Id) : self.Name.Length > 0);

    /// <remarks>Until it has applied its own addition, a member is what the others called it when it joined.</remarks>
    private bool IsLearner() => _raft.Conf.Learners.Contains(Id)
        || (!_raft.Conf.Voters.Contains(Id) && !Membership.IsRemoved(Id)
            && _parts.KnownPeers.Any(peer => peer.ID == Id && peer.IsLearner));
}
