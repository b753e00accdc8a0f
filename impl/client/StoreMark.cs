using Google.Protobuf;
using Vigil.Api;

namespace Vigil.Client;

/// <summary>
/// What earlier responses have proved about a store. A later response that contradicts it shows that the store was
/// reset: it restarted without its data, or was restored from a backup.
/// </summary>
/// <param name="ClusterId">The store's cluster ID; 0 if it is unknown.</param>
/// <param name="Revision">A revision that the store has reached; 0 if none is known.</param>
internal readonly record struct StoreMark(ulong ClusterId, long Revision)
{
    /// <summary>What a single response proves.</summary>
    public static StoreMark Of(ResponseHeader header) => new(header.ClusterId, header.Revision);

    /// <summary>A linearizable read whose only purpose is its header.</summary>
    /// <param name="key">Any key that the user may read.</param>
    public static RangeRequest Probe(ByteString key) => new() { Key = key, CountOnly = true };

    /// <summary>Adds that the store has reached a revision.</summary>
    public StoreMark Reached(long revision) => this with { Revision = Math.Max(Revision, revision) };

    /// <summary>Checks the response to a linearizable request that was sent after this mark was taken.</summary>
    /// <returns>The mark that includes the response.</returns>
    /// <exception cref="StoreResetException">The store was reset.</exception>
    public StoreMark Verify(ResponseHeader header)
    {
        if (IsOtherCluster(header))
        {
            throw new StoreResetException(header, $"its cluster ID changed from {ClusterId:x} to {header.ClusterId:x}");
        }

        if (header.Revision < Revision)
        {
            throw new StoreResetException(header, $"its revision went back from {Revision} to {header.Revision}");
        }

        return Of(header);
    }

    /// <summary>Checks a response from a member that may lag behind its cluster.</summary>
    /// <param name="header">The header of the response.</param>
    /// <param name="probe">Sends a <see cref="Probe"/>; only called to tell a lagging member from a reset.</param>
    /// <inheritdoc cref="Verify"/>
    public async ValueTask<StoreMark> VerifyAsync(ResponseHeader header, Func<Task<RangeResponse>> probe)
    {
        var mayLag = header.Revision < Revision && !IsOtherCluster(header);
        return Verify(mayLag ? (await probe()).Header : header);
    }

    private bool IsOtherCluster(ResponseHeader header) =>
        ClusterId != 0 && header.ClusterId != 0 && header.ClusterId != ClusterId;
}
