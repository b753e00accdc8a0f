using Vigil.Api.Peers;
using Vigil.Core;
using Vigil.Raft;
using Vigil.Seams;

namespace Vigil.Replica;

/// <summary>A member's state at one index of the log.</summary>
/// <remarks>
/// Its binary format begins with the length of the head (4 bytes, little-endian) and the head. On the disk, the head
/// includes the store's manifest. For other members, and in format 1 on the disk, the store's snapshot follows.
/// </remarks>
/// <param name="head">Everything except the store and the times of the leases.</param>
/// <param name="store">The store.</param>
/// <param name="times">The times of the leases; null if there are none.</param>
internal sealed class MemberSnapshot(MemberState head, Manifest store, KeptTimes? times = null) : ISnapshotState
{
    /// <summary>Everything except the store and the times of the leases.</summary>
    public MemberState Head => head;

    /// <summary>The store.</summary>
    public Manifest Store => store;

    /// <summary>The times of the leases; null if there are none.</summary>
    public KeptTimes? Times => times;

    /// <summary>The sizes of the parts in which it is written.</summary>
    public StoreScale Scale { get; init; } = StoreScale.Default;

    /// <summary>
    /// The content of <see cref="Store"/>, if it was already built for the store that it replaces; otherwise null.
    /// </summary>
    public Keyspace? Built { get; set; }

    /// <inheritdoc/>
    public long Length => new MemberHeadWriter(head, store, times).Length;

    /// <inheritdoc/>
    public IEnumerable<ReadOnlyMemory<byte>> Write()
    {
        Invariant.Holds(!store.Unflushed.Any(), "A manifest was saved before its segments.");
        return new MemberHeadWriter(head, store, times).Write(Scale.ChunkBytes);
    }

    /// <summary>Serializes the state for another member. Values are read as the parts are requested.</summary>
    public (long Length, IEnumerable<ReadOnlyMemory<byte>> Parts) Export()
    {
        var (first, snapshot) = (new MemberHeadWriter(head, store: null, times), store.ReadSnapshot());
        var parts = first.Write(Scale.ChunkBytes).Concat(SnapshotFormat.Write(snapshot));
        return (first.Length + SnapshotFormat.SizeOf(snapshot), parts);
    }

    /// <summary>The state in a snapshot that this application has created or read.</summary>
    public static MemberSnapshot Of(Snapshot snapshot) =>
        snapshot.State as MemberSnapshot ?? throw Invariant.Unreachable("The snapshot does not have a member's state.");
}
