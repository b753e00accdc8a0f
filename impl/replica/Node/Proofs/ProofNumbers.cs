using System.Buffers.Binary;
using Vigil.Seams;

namespace Vigil.Replica;

/// <summary>Generates unique and unpredictable numbers (nonces). Thread-safe.</summary>
/// <remarks>
/// Each number has 120 random bits. Should the randomness be bad, the time of the process's start, the member's id
/// and a counter still make it unique.
/// </remarks>
/// <param name="time">The wall clock, which distinguishes one start of the process from another.</param>
/// <param name="entropy">The source of random numbers.</param>
/// <param name="member">The member's id; 0 if it is not known yet.</param>
internal sealed class ProofNumbers(TimeProvider time, IEntropy entropy, ulong member)
{
    private const int Draws = 4;
    private readonly BootUniqueIds _lives = new(time, entropy, "peer.life");

    /// <summary>Generates a number.</summary>
    public byte[] Next()
    {
        var number = new byte[(2 * sizeof(ulong)) + (Draws * sizeof(int))];
        BinaryPrimitives.WriteInt64LittleEndian(number, _lives.Next());
        BinaryPrimitives.WriteUInt64LittleEndian(number.AsSpan(sizeof(ulong)), member);
        for (var i = 0; i < Draws; i++)
        {
            BinaryPrimitives.WriteInt32LittleEndian(
                number.AsSpan((2 * sizeof(ulong)) + (i * sizeof(int))), entropy.Next("peer.number", 1 << 30));
        }

        return number;
    }
}
