using Vigil.Api.Peers;
using Vigil.Raft;

namespace Vigil.Replica;

/// <summary>Evaluates the hashes of the members. Only voters whose data is not a copy count as witnesses.</summary>
/// <param name="own">This member's hash.</param>
/// <param name="members">All members, including this member. The hash is null if it is not comparable.</param>
internal sealed class HashComparison(HashAnswer own, IReadOnlyList<(Api.Member Member, HashAnswer? Hash)> members)
{
    /// <summary>The last revision that was compared.</summary>
    public long Revision => own.Revision;

    /// <summary>The members that have this member's hash.</summary>
    public List<ulong> Agreeing => Select(hash => hash == own.Hash);

    /// <summary>The members that have another hash.</summary>
    public List<ulong> Differing => Select(hash => hash != own.Hash);

    /// <summary>Whether all members have responded with a comparable hash.</summary>
    public bool IsComplete => members.All(static other => other.Hash is not null);

    /// <summary>Whether a majority agrees if copies and learners are counted, and no member differs.</summary>
    public bool IsUnopposed => Differing.Count == 0 && Agreeing.Count >= Majority.Of(members.Count);

    /// <summary>Whether all members, or a majority of witnesses, have this member's hash.</summary>
    public bool IsVerified => Agreeing.Count == members.Count || MajorityHash == own.Hash;

    /// <summary>Whether a majority of witnesses agrees on another hash.</summary>
    public bool IsOutvoted => MajorityHash is { } hash && hash != own.Hash;

    private uint? MajorityHash
    {
        get
        {
            var voters = members.Where(static other => !other.Member.IsLearner).ToList();
            var witnesses = voters.Select(static voter => voter.Hash).OfType<HashAnswer>()
                .Where(static hash => !hash.IsCopy);

            // The only voter is a majority, but is as likely to be damaged as its learner.
            var needed = Math.Max(2, Majority.Of(voters.Count));
            return witnesses.GroupBy(static hash => hash.Hash).FirstOrDefault(group => group.Count() >= needed)?.Key;
        }
    }

    private List<ulong> Select(Func<uint, bool> matches) =>
        [.. members.Where(other => other.Hash is { } hash && matches(hash.Hash)).Select(other => other.Member.ID)];
}
