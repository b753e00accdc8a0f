using Vigil.Raft;
using Vigil.Server;

namespace Vigil.Replica;

/// <summary>Size limits of messages between members.</summary>
internal static class PeerBounds
{
    /// <summary>
    /// The size in bytes at which a batch is full. The last message that is added may exceed it by the size of the
    /// largest message.
    /// </summary>
    public const int BatchBytes = 1 << 20;

    /// <summary>
    /// The lower bound of <see cref="MaxMessageBytes"/>: members may be configured with different request sizes and
    /// must still be able to communicate.
    /// </summary>
    private const long MaxLeast = 64 << 20;

    /// <summary>
    /// The maximum size in bytes of a message to the peer port: a nearly full batch, plus a nearly full message, plus
    /// an entry of the largest request; doubled for overhead. Chunks of a snapshot are smaller.
    /// </summary>
    /// <param name="maxRequestBytes">See <see cref="ServerLimits.RequestBytesMax"/>.</param>
    public static int MaxMessageBytes(int maxRequestBytes)
    {
        var most = BatchBytes + new RaftOptions { Id = 1 }.MaxMessageBytes
            + maxRequestBytes + ServerLimits.GrpcOverheadBytes;
        return (int)Math.Min(int.MaxValue, Math.Max(MaxLeast, 2 * most));
    }
}
