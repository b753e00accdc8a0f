using Vigil.Api;

namespace Vigil.Client.Caching;

/// <summary>The watch of a cache on a server.</summary>
internal class ClientRangeFeed(VigilClient client, KeySelector range, IWatchHealth health, CancellationToken ending)
    : IRangeFeed
{
    private readonly WatchHandle _watch = client.Watch(
        ClientWatchOptions.For(range) with
        {
            SnapshotFirst = true,
            Resync = true,
            ProgressNotify = true,
            NeedsExactProgress = true,
            Health = health,
        },
        ending);

    public virtual IAsyncEnumerable<WatchResponse> Responses => _watch;

    public Task RequestProgressAsync() => _watch.RequestProgressAsync();

    public Task PauseAsync(int requests, CancellationToken cancellationToken) =>
        client.PauseAsync(requests, cancellationToken);
}
