using System.Buffers.Binary;
using Google.Protobuf;
using Vigil.Api.Peers;
using Vigil.Core;

namespace Vigil.Server;

/// <summary>
/// The format that <c>snapshot save</c> writes: the store's snapshot, and the users and roles if there have ever been
/// any.
/// </summary>
/// <remarks>
/// <code>
/// the store, as SnapshotFormat has it | an AuthSnapshot | zeros | its length 4 | CRC-32C from it on 4 | "VIGILUSR"
/// </code>
/// Little-endian; the part after the store is also padded to a multiple of 512 bytes.
/// </remarks>
internal static class BackupFormat
{
    private const int Alignment = 512;
    private const int EndBytes = 16;

    private static ReadOnlySpan<byte> Magic => "VIGILUSR"u8;

    /// <summary>Serializes a store and its users. Each part is only valid until the next one is requested.</summary>
    /// <param name="store">The store.</param>
    /// <param name="auth">The users and roles; null if there have never been any.</param>
    public static (long Length, IEnumerable<ReadOnlyMemory<byte>> Parts) Write(StoreSnapshot store, AuthSnapshot? auth)
    {
        var (length, parts) = (SnapshotFormat.SizeOf(store), SnapshotFormat.Write(store));
        return auth is not null && Write(auth) is var users
            ? (length + users.Length, parts.Append(users))
            : (length, parts);
    }

    private static byte[] Write(AuthSnapshot auth)
    {
        var length = auth.CalculateSize();
        var part = new byte[(length + EndBytes + Alignment - 1) / Alignment * Alignment];
        auth.WriteTo(part.AsSpan(0, length));
        BinaryPrimitives.WriteInt32LittleEndian(part.AsSpan(part.Length - EndBytes), length);
        BinaryPrimitives.WriteUInt32LittleEndian(part.AsSpan(part.Length - 12), StoreHash.Add(0, part.AsSpan(..^12)));
        Magic.CopyTo(part.AsSpan(part.Length - Magic.Length));
        return part;
    }

    /// <summary>Reads the users, and checks the store, which is read again whenever it is enumerated.</summary>
    /// <param name="read">Reads a number of bytes from an offset, in parts that are valid until the next one.</param>
    /// <param name="length">The file's length without the SHA-256 at the end.</param>
    /// <exception cref="InvalidDataException">
    /// The data is not a snapshot, or is damaged; the message says where.
    /// </exception>
    public static (StoreSnapshot Store, AuthSnapshot? Auth) Read(
        Func<long, long, IEnumerable<ReadOnlyMemory<byte>>> read, long length)
    {
        var end = Last(Math.Min(length, EndBytes));
        if (end.Length < EndBytes || !end.AsSpan().EndsWith(Magic))
        {
            return (SnapshotFormat.Read(read(0, length), length), null);
        }

        var authLength = BinaryPrimitives.ReadInt32LittleEndian(end);
        var partLength = (authLength + (long)EndBytes + Alignment - 1) / Alignment * Alignment;
        if (authLength < 0 || partLength > Math.Min(length, Array.MaxLength))
        {
            throw Damaged();
        }

        var part = Last(partLength);
        if (BinaryPrimitives.ReadUInt32LittleEndian(part.AsSpan(^12)) != StoreHash.Add(0, part.AsSpan(..^12)))
        {
            throw Damaged();
        }

        length -= partLength;
        return (SnapshotFormat.Read(read(0, length), length), AuthSnapshot.Parser.ParseFrom(part, 0, authLength));

        byte[] Last(long bytes) => [.. read(length - bytes, bytes).SelectMany(static one => one.ToArray())];
    }

    private static InvalidDataException Damaged() => new("The snapshot's users are damaged: their checksum is wrong.");
}
