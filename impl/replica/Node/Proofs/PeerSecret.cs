using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace Vigil.Replica;

/// <summary>The secret that all members of a cluster share. It never leaves the process. Thread-safe.</summary>
internal sealed class PeerSecret
{
    /// <summary>The minimum length in bytes, so that the secret can't be guessed.</summary>
    public const int MinBytes = 16;

    private readonly byte[] _key;

    /// <summary>Creates a secret from a copy of the bytes.</summary>
    /// <param name="key">The secret; at least <see cref="MinBytes"/> bytes.</param>
    /// <exception cref="ArgumentException">The key is too short.</exception>
    public PeerSecret(ReadOnlySpan<byte> key)
    {
        if (key.Length < MinBytes)
        {
            throw new ArgumentException($"A secret must have at least {MinBytes} bytes.", nameof(key));
        }

        _key = key.ToArray();
    }

    /// <summary>Computes a proof, which requires the secret.</summary>
    /// <param name="purpose">The purpose of the proof; it is invalid for any other purpose.</param>
    /// <param name="parts">
    /// The proven content. The parts' lengths are included, so that different lists never have the same proof.
    /// </param>
    public byte[] Prove(string purpose, params IReadOnlyList<byte[]> parts)
    {
        var about = Encoding.ASCII.GetBytes($"vigil peer 1 {purpose}");
        var text = new ProofText(
            new byte[ProofText.SizeOf(1 + parts.Count, about.Length + parts.Sum(part => part.Length))]);
        text.Add(about);
        foreach (var part in parts)
        {
            text.Add(part);
        }

        return HMACSHA256.HashData(_key, text.Bytes);
    }

    /// <summary>Compares two proofs in constant time.</summary>
    public static bool AreEqual(ReadOnlySpan<byte> proof, ReadOnlySpan<byte> other) =>
        CryptographicOperations.FixedTimeEquals(proof, other);

    /// <summary>Encodes a number as a part.</summary>
    public static byte[] PartOf(ulong number)
    {
        var part = new byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64LittleEndian(part, number);
        return part;
    }
}
