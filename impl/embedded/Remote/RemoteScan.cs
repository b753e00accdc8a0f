using System.Runtime.CompilerServices;
using Vigil.Core;

namespace Vigil.Embedded.Remote;

/// <summary>Reads the pages of a scan from a server.</summary>
internal static class RemoteScan
{
    /// <inheritdoc cref="IStoreBackend.ReadPagesAsync"/>
    public static async IAsyncEnumerable<RangeResult> ReadPagesAsync(
        RemoteConnection connection,
        KeysOnlyReads reads,
        RangeOp request,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var pages = connection.StreamAsync(
            token => reads.ReadPagesAsync(request.ToRequest(), token), cancellationToken);
        await foreach (var page in pages)
        {
            connection.Revisions.Observe(page.Header);
            yield return page.ToResult();
        }
    }
}
