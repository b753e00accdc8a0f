using Google.Protobuf;
using Vigil.Api.Peers;
using Vigil.Core;
using Vigil.Raft;
using Vigil.Replica;
using Vigil.Seams;

namespace Vigil.Sim.Harness;

/// <summary>
/// Snapshots with a single invalid property: an impossible cluster configuration, an impossible last entry, a size
/// other than announced, or impossible contents.
/// </summary>
internal static class HostileSnapshots
{
    /// <summary>The number of snapshots.</summary>
    public const int Count = 21;

    /// <summary>An empty store. A member that accepted it would lose all data.</summary>
    private static readonly byte[] Empty = Export(Manifest.Empty.Metadata);

    /// <summary>Creates a snapshot: its header and, if it has any, its data.</summary>
    /// <param name="which">The index, from 0 to <see cref="Count"/>, exclusive.</param>
    /// <param name="known">The public information about the recipient.</param>
    public static byte[][] Of(int which, ObservedTraffic known) => which switch
    {
        0 => Send(known, static _ => { }, [1, 2, 3, 4, 5]),
        1 => Send(known, static head => head.Message = null),
        2 => Send(known, static head => head.Message.Kind = (uint)MessageKind.Heartbeat),

        // A valid configuration has at least one voter, lists each member once and in order, and no member is both a
        // voter and a learner.
        3 => Send(known, static head => head.Voters.Clear()),
        4 => Send(known, static head => head.Voters.Add(head.Voters[0])),
        5 => Send(known, static head => head.Voters.Insert(0, ulong.MaxValue)),
        6 => Send(known, static head => head.Voters.Insert(0, 0)),
        7 => Send(known, static head => head.Learners.Add(head.Voters[0])),
        8 => Send(known, static head => head.Learners.Add([9, 8])),
        9 => Send(known, static head => head.Learners.Add([8, 8])),

        // A valid snapshot ends with an entry from a term that its sender has reached.
        10 => Send(known, static head => head.Index = 0),
        11 => Send(known, static head => head.Index = long.MaxValue),
        12 => Send(known, static head => head.Term = 0),
        13 => Send(known, static head => head.Term++),

        // The data must match the announced size.
        14 => Send(known, static head => head.Size = -1),
        15 => Send(known, static head => head.Size = long.MaxValue),
        16 => Send(known, static head => head.Size--),

        // The member's state follows its length. Its first field is longer than the state, or ends too early.
        17 => Send(known, static _ => { }, [4, 0, 0, 0, 0x7A, 100, 0, 0], [0, 0, 0, 0]),
        18 => Send(known, static _ => { }, [3, 0, 0, 0, 0x7D], [0], [0]),

        // A valid store has each lease once, and no epoch beyond its revision.
        19 => Send(known, static _ => { }, Export(new(1, 0, [new(7, 5) { Grant = 1 }, new(7, 5) { Grant = 2 }], 2))),
        20 => Send(known, static _ => { }, Export(new(1, 0, [], 0) { Timeline = new([new Epoch(1, 5, 6)]) })),
        _ => throw Invariant.Unreachable("Unknown case."),
    };

    private static byte[] Export(SnapshotMetadata store) =>
    [
        .. new MemberSnapshot(new MemberState(), new Manifest(store, [])).Export().Parts
            .SelectMany(static part => part.ToArray()),
    ];

    private static byte[][] Send(ObservedTraffic known, Action<SnapshotChunk> wrong, params byte[][] parts)
    {
        parts = parts is [] ? [Empty] : parts;
        var head = new SnapshotChunk
        {
            Cluster = known.Cluster,
            Message = known.Of(MessageKind.InstallSnapshot, known.Other, known.Term),
            Index = known.Committed + 5,
            Term = known.Term,
            Size = parts.Sum(static part => part.Length),
            Voters = { known.Id },
        };
        wrong(head);
        var chunks = parts.Select(static part => new SnapshotChunk { Data = ByteString.CopyFrom(part) });
        return [.. chunks.Prepend(head).Select(static chunk => chunk.ToByteArray())];
    }
}
