using Google.Protobuf;
using Vigil.Api.Peers;
using Vigil.Raft;
using Vigil.Seams;
using Vigil.Server.Hosting;
using Vigil.Storage;

namespace Vigil.Replica;

/// <summary><c>--force-new-cluster</c>: makes a member the only one of its cluster, by entries in its log.</summary>
/// <remarks>
/// All of its log counts as committed, since an entry may have been acknowledged before this member learned of that.
/// The cluster keeps its id, so a lost member that returns is told that it was removed.
/// </remarks>
internal sealed class ForcedCluster
{
    /// <summary>How long another member may take to answer: one that is only slow must not be taken for lost.</summary>
    public static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(10);

    private readonly ulong _cluster;
    private readonly ulong _self;
    private readonly Recovered _recovered;
    private readonly (long Term, long Index) _end;

    /// <summary>The store's revision at the end of the log, if every entry makes a revision.</summary>
    private readonly long _maxRevision;

    /// <summary>The members that the log has added and not removed.</summary>
    private readonly SortedDictionary<ulong, Api.Member> _members;

    /// <summary>All that the log has added: a removal in it may have been refused.</summary>
    private readonly SortedSet<ulong> _ever;

    /// <exception cref="StartException">The member has no data, or was removed.</exception>
    public ForcedCluster(StorageIdentity identity, Recovered recovered)
    {
        var snapshot = recovered.Snapshot ?? throw Refusal("this member has received no data; use another member");
        (_cluster, _self, _recovered) = (identity.ClusterId, identity.MemberId, recovered);
        _end = recovered.Entries is [.., var last] ? (last.Term, last.Index) : (snapshot.Term, snapshot.Index);
        _maxRevision = recovered.Entries.Where(entry => entry.Index > snapshot.Index).Aggregate(
            MemberSnapshot.Of(snapshot).Store.Metadata.Revision,
            static (revision, entry) =>
                EntryContent.FindSkip(entry) is { } skip ? NewHistory.FirstRevision(skip, revision) : revision + 1);
        var logged = new LoggedMembers(recovered);
        (_members, _ever) = (logged.Current, logged.Ever);
        if (!_members.ContainsKey(_self))
        {
            throw Refusal("this member was removed, or has not learned yet that it was added; use another member");
        }
    }

    /// <summary>The ids of the members that will be removed.</summary>
    public IReadOnlyList<ulong> Others => [.. _members.Keys.Where(id => id != _self)];

    /// <summary>Creates the entry that skips the revisions which only the lost members may have had.</summary>
    public Proposal ProposeSkip(TimeProvider time, IEntropy entropy)
    {
        var skip = NewHistory.Propose(time, _maxRevision);
        skip.IsForced = true;
        skip.Uncommitted = _recovered.Entries.Count(entry => entry.Index > _recovered.HardState.Commit
            && entry.Kind == EntryKind.Normal && StoreProposal.Is(entry.Data));
        var sequence = new BootUniqueIds(time, entropy, "store.epoch").Next();
        return new Proposal { Sequence = unchecked((ulong)sequence), Skip = skip };
    }

    /// <summary>Checks that the others are lost or know less, and writes their removal to the log.</summary>
    /// <param name="storage">The member's log.</param>
    /// <param name="peers">Asks the other members.</param>
    /// <param name="skip">See <see cref="ProposeSkip"/>; null if the log has every committed entry.</param>
    /// <param name="cancellationToken">Stops waiting for the other members.</param>
    /// <returns>What the log has then.</returns>
    /// <exception cref="StartException">See <see cref="CheckAsync"/>.</exception>
    /// <exception cref="IOException">The disk failed.</exception>
    public async Task<Recovered> ForceAsync(
        LogStore storage, PeerQuery peers, Proposal? skip, CancellationToken cancellationToken)
    {
        if (Others.Count == 0)
        {
            return _recovered;
        }

        await CheckAsync(peers, cancellationToken);

        // First, so that a learner is a voter before the last other voter is removed.
        ConfChange[] changes =
        [
            Change(ConfChangeKind.AddVoter, _self),
            .. _ever.Where(id => id != _self).Select(static id => Change(ConfChangeKind.Remove, id)),
        ];
        var term = _recovered.HardState.Term + 1;
        List<Entry> entries = skip is null ? [] : [new(term, _end.Index + 1, EntryKind.Normal, skip.ToByteArray())];
        foreach (var change in changes)
        {
            entries.Add(new Entry(term, _end.Index + 1 + entries.Count, EntryKind.ConfChange, change.Write()));
        }

        var state = new HardState(term, _self, entries[^1].Index);
        await storage.AppendAsync(state, entries, sync: true);
        return _recovered with { HardState = state, Entries = [.. _recovered.Entries, .. entries] };
    }

    /// <summary>Checks that the others are lost or know less.</summary>
    /// <exception cref="StartException">
    /// A majority can be reached, a member with a newer log, or one that does not say what it has.
    /// </exception>
    public async Task CheckAsync(PeerQuery peers, CancellationToken cancellationToken)
    {
        var others = Others.Select(id => _members[id]).ToList();
        var answers = await Task.WhenAll([.. others.Select(other => peers.AskAsync(other, cancellationToken))]);
        if (peers.Refusals is { Length: > 0 } refusals)
        {
            throw Refusal(
                $"another member is still running{refusals}; specify the correct peer secret and certificates on this"
                + " member, or stop the other members");
        }

        Check(
        [
            .. others.Zip(answers).Where(one => one.Second?.Cluster == _cluster)
                .Select(static one => (one.First, (one.Second?.LastTerm ?? 0, one.Second?.LastIndex ?? 0))),
        ]);
    }

    private static ConfChange Change(ConfChangeKind kind, ulong id) =>
        new(kind, id, new Proposal { Member = new Api.Member { ID = id } }.ToByteArray());

    private static StartException Refusal(string why) => new($"--force-new-cluster: {why}. Nothing was changed");

    private void Check(List<(Api.Member Member, (long Term, long Index) End)> reached)
    {
        reached.Insert(0, (_members[_self], _end));
        var voters = _members.Values.Count(static member => !member.IsLearner);
        var living = reached.Count(static one => !one.Member.IsLearner);
        if (living >= Majority.Of(voters))
        {
            throw Refusal($"{living} of the {voters} voters respond, which is a majority; start without this flag");
        }

        var (newest, end) = reached.MaxBy(static one => one.End);
        if (newest.ID != _self)
        {
            throw Refusal(
                $"the member at {string.Join(", ", newest.PeerURLs)} has a newer WAL, up to entry {end.Index} of term"
                + $" {end.Term}, and this member's WAL ends at entry {_end.Index} of term {_end.Term}; use the flag on"
                + " that member");
        }
    }
}
