using System.Buffers.Binary;
using Google.Protobuf;
using Vigil.Api.Peers;
using Vigil.Core;
using Vigil.Raft;
using Vigil.Seams;

namespace Vigil.Server.Node.Machine;

/// <summary>A member's state at one index of the log.</summary>
/// <remarks>
/// Its binary format begins with the length of the head (4 bytes, little-endian) and the head. On the disk, the head
/// includes the store's manifest. For other members, and in format 1 on the disk, the store's snapshot follows.
/// </remarks>
/// <param name="head">Everything except the store.</param>
/// <param name="store">The store.</param>
internal sealed class MemberSnapshot(MemberState head, Manifest store) : ISnapshotState
{
    /// <summary>Everything except the store.</summary>
    public MemberState Head => head;

    /// <summary>The store.</summary>
    public Manifest Store => store;

    /// <summary>
    /// The content of <see cref="Store"/>, if it was already built for the store that it replaces; otherwise null.
    /// </summary>
    public Keyspace? Built { get; set; }

    /// <inheritdoc/>
    public long Length => 4 + WithManifest().CalculateSize();

    /// <inheritdoc/>
    public IEnumerable<ReadOnlyMemory<byte>> Write()
    {
        Invariant.Holds(!store.Unflushed.Any(), "A manifest was saved before its segments.");
        return [Write(WithManifest())];
    }

    /// <summary>Serializes the state for another member. Values are read as the parts are requested.</summary>
    public (long Length, IEnumerable<ReadOnlyMemory<byte>> Parts) Export()
    {
        var (first, snapshot) = (Write(head), store.ReadSnapshot());
        return (first.Length + SnapshotFormat.SizeOf(snapshot), SnapshotFormat.Write(snapshot).Prepend(first));
    }

    /// <summary>The state in a snapshot that this application has created or read.</summary>
    public static MemberSnapshot Of(Snapshot snapshot) =>
        snapshot.State as MemberSnapshot ?? throw Invariant.Unreachable("The snapshot does not have a member's state.");

    private static byte[] Write(MemberState state)
    {
        var bytes = new byte[4 + state.CalculateSize()];
        BinaryPrimitives.WriteInt32LittleEndian(bytes, bytes.Length - 4);
        state.WriteTo(bytes.AsSpan(4));
        return bytes;
    }

    private MemberState WithManifest() => new(head) { Store = ManifestFormat.Write(store) };
}
