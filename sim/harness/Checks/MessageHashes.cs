using Google.Protobuf;
using Vigil.Sim.Engine;
using static Vigil.Sim.Engine.HashRules;

namespace Vigil.Sim.Harness;

/// <summary>The rules of the state hash for Protocol Buffers.</summary>
internal static class MessageHashes
{
    /// <summary>Messages have caches, so they are hashed by their bytes.</summary>
    public static (Type, Action<HeapHasher, object>)[] Values =>
    [
        By<ByteString>(static (hasher, bytes) => hasher.AddSpan(bytes.Span)),
        By<IMessage>(static (hasher, message) =>
        {
            hasher.AddSpan<byte>(message.ToByteArray());
            hasher.AddObject((message as Api.WatchResponse)?.Snapshot);
        }),
    ];
}
