using System.Buffers.Binary;
using System.Text;
using Vigil.Core;

namespace Vigil.Replica;

/// <summary>
/// A store command, as the data of a log entry. Nearly all entries are store commands, so they are not wrapped in a
/// protobuf message. All others are an <see cref="Api.Peers.Proposal"/>, whose first byte is never 0 or 1.
/// </summary>
/// <remarks>
/// <code>
/// kind 1 | origin 8 | sequence 8 | term 8, little-endian | the command, as CommandFormat has it
/// </code>
/// Kind 0 has no user. Kind 1 has the user between the term and the command: auth revision 8 | length 4 | name.
/// </remarks>
/// <param name="Origin">The member that waits for the result.</param>
/// <param name="Sequence">The number under which it waits.</param>
/// <param name="Term">
/// If not 0, the command has no effect unless the leader of this term appended it: only that leader could decide it.
/// </param>
/// <param name="Command">The store command.</param>
internal readonly record struct StoreProposal(ulong Origin, ulong Sequence, long Term, StoreCommand Command)
{
    private const byte WithoutUser = 0;
    private const byte WithUser = 1;
    private const int HeadBytes = 25;
    private const int UserBytes = 12;

    /// <summary>The user that requests it; null if unauthenticated.</summary>
    public AuthInfo? Who { get; init; }

    /// <summary>Whether an entry's data is a store command.</summary>
    public static bool Is(ReadOnlyMemory<byte> data) => !data.IsEmpty && data.Span[0] is WithoutUser or WithUser;

    /// <summary>The origin and sequence of a store command; null for other data.</summary>
    public static (ulong Origin, ulong Sequence)? KeyOf(ReadOnlySpan<byte> data) =>
        data.Length >= HeadBytes && data[0] is WithoutUser or WithUser
            ? (BinaryPrimitives.ReadUInt64LittleEndian(data[1..]), BinaryPrimitives.ReadUInt64LittleEndian(data[9..]))
            : null;

    /// <exception cref="InvalidDataException">
    /// The data is too short or contains no command; the message says where.
    /// </exception>
    public static StoreProposal Read(ReadOnlyMemory<byte> data)
    {
        var head = data.Span;
        var hasUser = head[0] == WithUser;
        var length = hasUser && head.Length >= HeadBytes + UserBytes
            ? BinaryPrimitives.ReadInt32LittleEndian(head[(HeadBytes + 8)..])
            : 0;
        var at = HeadBytes + (hasUser ? UserBytes : 0);
        if (head.Length < at || length < 0 || head.Length - at < length)
        {
            throw new InvalidDataException($"An entry of {data.Length} bytes is too short for a command.");
        }

        return new StoreProposal(
            BinaryPrimitives.ReadUInt64LittleEndian(head[1..]),
            BinaryPrimitives.ReadUInt64LittleEndian(head[9..]),
            BinaryPrimitives.ReadInt64LittleEndian(head[17..]),
            CommandFormat.Read(data, at + length))
        {
            Who = hasUser
                ? new AuthInfo(
                    Encoding.UTF8.GetString(head.Slice(at, length)),
                    BinaryPrimitives.ReadInt64LittleEndian(head[HeadBytes..]))
                : null,
        };
    }

    public byte[] Write()
    {
        var user = Who is null ? 0 : Encoding.UTF8.GetByteCount(Who.User);
        var data = CommandFormat.Write(Command, HeadBytes + (Who is null ? 0 : UserBytes + user));
        BinaryPrimitives.WriteUInt64LittleEndian(data.AsSpan(1), Origin);
        BinaryPrimitives.WriteUInt64LittleEndian(data.AsSpan(9), Sequence);
        BinaryPrimitives.WriteInt64LittleEndian(data.AsSpan(17), Term);
        if (Who is not null)
        {
            data[0] = WithUser;
            BinaryPrimitives.WriteInt64LittleEndian(data.AsSpan(HeadBytes), Who.Revision);
            BinaryPrimitives.WriteInt32LittleEndian(data.AsSpan(HeadBytes + 8), user);
            Encoding.UTF8.GetBytes(Who.User, data.AsSpan(HeadBytes + UserBytes));
        }

        return data;
    }
}
