using System.Buffers.Binary;
using Vigil.Seams;

namespace Vigil.Storage;

/// <summary>
/// The file with the identity of the store's owner. It is created last: without it, the store does not exist.
/// </summary>
/// <remarks><code>magic "VIGILDIR" 8 | version 4 | cluster 8 | member 8 | sum 4</code></remarks>
internal static class IdentityFile
{
    private const int Bytes = 32;
    private const int Version = 1;

    private static ReadOnlySpan<byte> Magic => "VIGILDIR"u8;

    public static ValueTask WriteAsync(AtomicFileWriter atomicWriter, string name, StorageIdentity identity)
    {
        var bytes = new byte[Bytes];
        Magic.CopyTo(bytes);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(8), Version);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(12), identity.ClusterId);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(20), identity.MemberId);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(28), Checksum.Of(bytes.AsSpan(0, 28)));
        return atomicWriter.WriteAsync(name, bytes);
    }

    /// <summary>Reads the file, which must exist.</summary>
    /// <exception cref="StorageException">The file is corrupt, or has a newer version.</exception>
    public static async ValueTask<StorageIdentity> ReadAsync(IDisk disk)
    {
        var bytes = new byte[Bytes];
        using var file = await disk.OpenAsync(FileNames.Identity, create: false);
        var length = await file.ReadAsync(0, bytes);
        if (length < Bytes || !bytes.AsSpan().StartsWith(Magic))
        {
            throw Refusals.Damaged(disk, FileNames.Identity, 0, "its header is invalid");
        }

        var version = BinaryPrimitives.ReadUInt32LittleEndian(bytes.AsSpan(8));
        var isIntact = BinaryPrimitives.ReadUInt32LittleEndian(bytes.AsSpan(28)) == Checksum.Of(bytes.AsSpan(0, 28));

        // Damage can change the version too. A newer format of the same length keeps the checksum in its place.
        if (version > Version && (isIntact || file.Length != Bytes))
        {
            throw Refusals.Newer(disk, version, Version);
        }

        if (file.Length != Bytes || !isIntact)
        {
            throw Refusals.Damaged(disk, FileNames.Identity, 0, "its checksum is wrong");
        }

        return new StorageIdentity(
            BinaryPrimitives.ReadUInt64LittleEndian(bytes.AsSpan(12)),
            BinaryPrimitives.ReadUInt64LittleEndian(bytes.AsSpan(20)));
    }
}
