using System.Buffers.Binary;
using System.Security.Cryptography;
using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;

namespace Vigil.Client;

/// <summary>The state of a key that a watch has delivered. A store with another state has another history.</summary>
/// <param name="Key">The key.</param>
/// <param name="Revision">A revision at which the key had that state.</param>
/// <param name="Digest">A digest of its revisions and its value, or <see cref="Deleted"/>.</param>
internal sealed record SeenKey(ByteString Key, long Revision, uint Digest)
{
    /// <summary>The digest of a key that doesn't exist.</summary>
    private const uint Deleted = 0;

    /// <summary>The key of the last event; null if it was created and deleted at that revision.</summary>
    /// <remarks>Nested transactions can do both. No read shows such a key.</remarks>
    public static SeenKey? OfLast(IReadOnlyList<Event> events)
    {
        var last = events[^1].Kv;
        if (events[^1].Type == Event.Types.EventType.Put)
        {
            return Of(last, last.ModRevision);
        }

        return events.Any(change => change.Kv.CreateRevision == last.ModRevision && change.Kv.Key == last.Key)
            ? null
            : new(last.Key, last.ModRevision, Deleted);
    }

    public static SeenKey Of(KeyValue pair, long revision) => new(pair.Key, revision, DigestOf(pair));

    /// <summary>Reads the key, and returns false if the store contradicts what was seen.</summary>
    public async Task<bool> MayBeInStoreAsync(Func<RangeRequest, Task<RangeResponse>> read)
    {
        try
        {
            return DigestOf(await ReadAtAsync(Revision)) == Digest
                && (Digest != Deleted || await ReadAtAsync(Revision - 1) is not null);
        }
        catch (RpcException e) when (EtcdErrors.FutureRev.Is(e))
        {
            return false;
        }
        catch (RpcException e) when (EtcdErrors.Compacted.Is(e))
        {
            // Only a key that has not changed since then can still be compared.
            return await ReadAtAsync(0) is not { } pair || pair.ModRevision > Revision || DigestOf(pair) == Digest;
        }

        async Task<KeyValue?> ReadAtAsync(long revision) =>
            (await read(new RangeRequest { Key = Key, Revision = revision })).Kvs.FirstOrDefault();
    }

    /// <remarks>Saved positions contain the result, so the method must not change.</remarks>
    private static uint DigestOf(KeyValue? pair)
    {
        if (pair is null)
        {
            return Deleted;
        }

        const int NumbersBytes = 2 * sizeof(long);
        Span<byte> state = stackalloc byte[NumbersBytes + SHA256.HashSizeInBytes];
        BinaryPrimitives.WriteInt64LittleEndian(state, pair.CreateRevision);
        BinaryPrimitives.WriteInt64LittleEndian(state[sizeof(long)..], pair.ModRevision);
        SHA256.HashData(pair.Value.Span, state[NumbersBytes..]);
        return BinaryPrimitives.ReadUInt32LittleEndian(SHA256.HashData(state)) | 1;
    }
}
