using Google.Protobuf;
using Vigil.Api;
using Vigil.Api.Peers;
using Vigil.Core;
using Vigil.Raft;

namespace Vigil.Replica;

/// <summary>This member's proposals, and the callers that wait until they are applied.</summary>
/// <remarks>
/// Proposing and the counters are thread-safe; everything else is used by the node's loop only.
/// </remarks>
internal sealed class Proposals
{
    private readonly ulong _origin;
    private readonly RaftNode _raft;
    private readonly AuthStore _auth;
    private readonly INodeObserver? _observer;
    private readonly NodeOptions _options;
    private readonly Waiters _waiters;
    private readonly Mailbox<INodeMail> _mailbox;
    private readonly BootUniqueIds _sequences;
    private readonly TimeProvider _time;

    /// <summary>Proposals that were passed to Raft and not applied yet, by sequence.</summary>
    private readonly Dictionary<ulong, PendingProposal> _proposed = [];

    /// <summary>Proposals that wait for a leader that accepts them.</summary>
    private List<PendingProposal> _held = [];

    /// <summary>The term of the last applied entry.</summary>
    private long _appliedTerm;

    /// <summary>The last term in which this member has proposed to skip revisions.</summary>
    private long _skipTerm;
    private int _count;
    private long _failed;

    /// <summary>1 if a caller has given up and its proposal is still kept.</summary>
    private int _isSweepDue;

    /// <summary>Creates an empty set of proposals.</summary>
    /// <param name="origin">This member's id.</param>
    /// <param name="raft">The Raft node that receives the proposals.</param>
    /// <param name="parts">The clock and the random numbers for sequences, and the auth store.</param>
    /// <param name="options">The limits.</param>
    /// <param name="waiters">Tracks waiting callers and their deadlines.</param>
    /// <param name="mailbox">The mailbox of the node's loop.</param>
    public Proposals(
        ulong origin, RaftNode raft, NodeParts parts, NodeOptions options, Waiters waiters, Mailbox<INodeMail> mailbox)
    {
        _origin = origin;
        _raft = raft;
        _options = options;
        _waiters = waiters;
        _mailbox = mailbox;
        (_auth, _observer, _time) = (parts.Auth, parts.Observer, parts.Time);
        _sequences = new BootUniqueIds(parts.Time, parts.Entropy, "node.sequence");
    }

    /// <summary>Gets the store's revision while <see cref="ReplicatedState.IsRestored"/>; otherwise null.</summary>
    public required Func<long?> RestoredRevision { get; init; }

    /// <summary>The number of waiting proposals.</summary>
    public int Count => Volatile.Read(ref _count);

    /// <summary>The number of failed proposals.</summary>
    public long Failed => Interlocked.Read(ref _failed);

    /// <summary>
    /// The number of proposals that are kept although their callers have gone and no sweep is due; for the
    /// simulation.
    /// </summary>
    internal int Forgotten =>
        _isSweepDue != 0 ? 0 : _held.Concat(_proposed.Values).Count(pending => pending.Task.IsCompleted);

    /// <summary>Proposes a store command.</summary>
    /// <param name="command">The command.</param>
    /// <param name="term">If not 0, the command has no effect unless the leader of this term appends it.</param>
    /// <param name="who">The user that requests it; null if unauthenticated.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public ValueTask<ApplyResult> ProposeAsync(
        StoreCommand command, long term, AuthInfo? who, CancellationToken cancellationToken)
    {
        // Permissions are not checked while authentication is disabled. If it is enabled before this command is
        // applied, the command is refused, since it has no user.
        var proposal = new StoreProposal(_origin, NextSequence(), term, command)
        {
            Who = _auth.State.IsEnabled ? who : null,
        };
        var pending = new PendingProposal { Data = proposal.Write(), Sequence = proposal.Sequence };
        return ProposeAsync(pending, _options.RequestTimeout, cancellationToken);
    }

    /// <summary>Proposes anything other than a store command.</summary>
    /// <param name="proposal">The proposal; this method sets its origin and sequence.</param>
    /// <param name="change">The membership change whose context the proposal is; null for others.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public ValueTask<ApplyResult> ProposeAsync(
        Proposal proposal, ConfChange? change, CancellationToken cancellationToken) =>
        ProposeAsync(proposal, change, _options.RequestTimeout, cancellationToken);

    /// <summary>Proposes for a request that has already used a part of its time.</summary>
    /// <param name="proposal">The proposal; this method sets its origin and sequence.</param>
    /// <param name="change">The membership change whose context the proposal is; null for others.</param>
    /// <param name="timeout">What is left of the request time-out.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public ValueTask<ApplyResult> ProposeAsync(
        Proposal proposal, ConfChange? change, TimeSpan timeout, CancellationToken cancellationToken)
    {
        (proposal.Origin, proposal.Sequence) = (_origin, NextSequence());
        var data = proposal.ToByteArray();
        var pending = new PendingProposal
        {
            Data = change is null ? data : (change with { Context = data }).Write(),
            Sequence = proposal.Sequence,
            IsConfChange = change is not null,
        };
        return ProposeAsync(pending, timeout, cancellationToken);
    }

    /// <summary>Takes new proposals and passes everything that can be proposed to Raft as one batch.</summary>
    public void Take(IReadOnlyList<PendingProposal> proposals)
    {
        if (Interlocked.Exchange(ref _isSweepDue, 0) != 0)
        {
            Sweep();
        }

        _held.AddRange(proposals);
        ProposeHeld();
    }

    /// <summary>Passes the held proposals to Raft, if there is a leader.</summary>
    public void ProposeHeld()
    {
        if (_raft.Role == RaftRole.Leader && _skipTerm < _raft.Term && RestoredRevision() is { } revision)
        {
            // Before any command. Nobody waits for it: if it is lost, the next leader proposes its own.
            var skip = NewHistory.Propose(_time, revision);
            var data = new Proposal { Origin = _origin, Sequence = NextSequence(), Skip = skip }.ToByteArray();
            _skipTerm = _raft.Propose([data]) ? _raft.Term : _skipTerm;
        }

        if (_held.Count == 0 || _raft.Leader == 0)
        {
            return;
        }

        var (held, commands) = (_held, new List<ReadOnlyMemory<byte>>());
        _held = [];
        foreach (var pending in held.Where(pending => !pending.Task.IsCompleted))
        {
            if (pending.Data is not { } data)
            {
                continue;
            }

            _proposed[pending.Sequence] = pending;
            pending.Term = _raft.Term;
            if (!pending.IsConfChange)
            {
                commands.Add(data);
            }
            else if (!_raft.ProposeConfChange(ConfChange.Read(data)))
            {
                _held.Add(pending);
            }
        }

        if (commands.Count > 0 && !_raft.Propose(commands))
        {
            // A leadership transfer is in progress: the commands wait for the next leader.
            _held.AddRange(held.Where(pending => !pending.IsConfChange && !pending.Task.IsCompleted));
        }
    }

    /// <summary>Fails the proposals that a change of leader may have lost; called before an entry is applied.</summary>
    /// <remarks>
    /// When the first entry of a new term is applied, all surviving proposals to earlier leaders have been applied
    /// before it. The others are lost, or held by a node that may become leader again. Their outcome is unknown, so
    /// their callers stop waiting.
    /// </remarks>
    public void Applying(long term)
    {
        if (term <= _appliedTerm)
        {
            return;
        }

        _appliedTerm = term;
        foreach (var lost in _proposed.Values.Where(pending => pending.Term < term).ToList())
        {
            _proposed.Remove(lost.Sequence);
            lost.TrySetException(EtcdErrors.LeaderChanged.ToException());
        }
    }

    /// <summary>Answers the caller that waits for an applied entry, if it is one of this member's.</summary>
    public void Applied(ulong origin, ulong sequence, ApplyResult result)
    {
        if (origin != _origin || !_proposed.Remove(sequence, out var pending) || !pending.TrySetResult(result))
        {
            result.Store.Discard();
        }
    }

    /// <summary>Fails the proposals that the leader has rejected, because this member is too far behind.</summary>
    public void Rejected(IReadOnlyList<ulong> sequences)
    {
        foreach (var sequence in sequences)
        {
            if (_proposed.Remove(sequence, out var pending))
            {
                pending.TrySetException(EtcdErrors.RequestTooManyRequests.ToException());
            }
        }
    }

    private async ValueTask<ApplyResult> ProposeAsync(
        PendingProposal pending, TimeSpan timeout, CancellationToken cancellationToken)
    {
        if (Interlocked.Increment(ref _count) > _options.MaxProposals)
        {
            Interlocked.Decrement(ref _count);
            throw EtcdErrors.RequestTooManyRequests.ToException();
        }

        using var observed = _observer?.Proposing(_origin, pending.Sequence);
        try
        {
            return await _waiters.WaitAsync(pending, timeout, Post, cancellationToken);
        }
        catch
        {
            pending.Data = null;
            Interlocked.Increment(ref _failed);
            Volatile.Write(ref _isSweepDue, 1);
            throw;
        }
        finally
        {
            Interlocked.Decrement(ref _count);
        }
    }

    /// <remarks>
    /// Abandoned proposals stay in the mailbox while the loop is stalled, so the mailbox needs a limit in addition to
    /// the count of waiting callers.
    /// </remarks>
    private void Post(Waiter<ApplyResult> waiter) =>
        _mailbox.Add((PendingProposal)waiter, _options.MaxProposals).ThrowIfRejected();

    private void Sweep()
    {
        foreach (var gone in _proposed.Values.Where(pending => pending.Task.IsCompleted).ToList())
        {
            _proposed.Remove(gone.Sequence);
        }

        _held.RemoveAll(pending => pending.Task.IsCompleted);
    }

    private ulong NextSequence() => unchecked((ulong)_sequences.Next());
}
