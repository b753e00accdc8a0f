using System.Runtime.CompilerServices;
using Vigil.Api;

namespace Vigil.Client.Merging;

/// <summary>
/// A watch that shares a server watch if possible, and uses one of its own while it is behind the shared one.
/// </summary>
/// <remarks>
/// For example, a shared watch has reached revision 100. A consumer that starts from 40 reads revisions 40 to 99 from
/// its own server watch, joins the shared one when it has caught up, and skips what it already has. If its buffer is
/// full at 200, it is removed from the shared watch, reads what is buffered, and continues from 200 on its own server
/// watch.
/// </remarks>
internal sealed class MergedWatcher(
    ClientWatchOptions options,
    long startRevision,
    WatchHub hub,
    Func<ClientWatchOptions, long, IWatchSource> open,
    Func<RangeRequest, CancellationToken, Task<RangeResponse>> read,
    Func<RangeRequest, CancellationToken, Task<RangeResponse>> readAnyway) : IWatchSource
{
    private readonly ProgressRequests _progress = new();
    private SharedWatch? _shared;
    private Subscription? _subscription;
    private bool _wasAlone;

    /// <inheritdoc/>
    public long Next { get; private set; } = startRevision;

    /// <inheritdoc/>
    public StoreMark Store { get; private set; } = options.Origin;

    /// <inheritdoc/>
    public async IAsyncEnumerable<WatchResponse> ReadAllAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        if (await BeginAsync(cancellationToken) is { } created)
        {
            yield return created;
        }

        while (!cancellationToken.IsCancellationRequested)
        {
            if ((TakeJoined() ?? hub.JoinOrBegin(options with { Origin = Store }, Next)) is { } joined)
            {
                Join(joined.Watch, joined.Subscription);
                await foreach (var response in ReadSharedAsync(joined.Watch, joined.Subscription, cancellationToken))
                {
                    yield return response;
                }
            }

            await foreach (var response in ReadOwnAsync(cancellationToken))
            {
                yield return response;
            }
        }
    }

    /// <inheritdoc/>
    public void RequestProgress(ProgressRequest request) => _progress.Add(request);

    /// <summary>
    /// Determines the start revision of a watch from the current one, since a shared watch may lag behind. Also
    /// verifies the store, because joining a shared watch involves no response from the server.
    /// </summary>
    private async Task<WatchResponse?> BeginAsync(CancellationToken cancellationToken)
    {
        // A watch that needs nothing from the response waits for unreachable servers, as its stream would.
        var needsRevision = Next == 0 || options.CreatedNotify;
        var present = await VerifyStoreAsync(needsRevision ? read : readAnyway, cancellationToken);
        if (Next == 0 && options.Start?.Take() is { } start)
        {
            // A later call has overtaken the read.
            await StoreMark.Of(start).VerifyAsync(
                present, options.Range.Key, probe => readAnyway(probe, cancellationToken));
            present = start;
        }

        Next = Next == 0 ? present.Revision + 1 : Next;
        Store = Store.ContinuedIn(present, Next);
        return options.CreatedNotify ? new WatchResponse { Header = present, Created = true } : null;
    }

    /// <exception cref="StoreResetException">The store was reset.</exception>
    private async Task<ResponseHeader> VerifyStoreAsync(
        Func<RangeRequest, CancellationToken, Task<RangeResponse>> probe, CancellationToken cancellationToken)
    {
        options.Health?.Interrupted(cause: null);
        var present = await Store.VerifyAsync(options.Range.Key, request => probe(request, cancellationToken));
        await Store.VerifyQuietAsync(present, options, Next, request => probe(request, cancellationToken));
        options.Health?.Connected();
        return present;
    }

    private async IAsyncEnumerable<WatchResponse> ReadSharedAsync(
        SharedWatch shared,
        Subscription subscription,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        try
        {
            if (_wasAlone)
            {
                // While the consumer was catching up, the store may have been reset and this shared watch started.
                Store = Store.ContinuedIn(await VerifyStoreAsync(readAnyway, cancellationToken), Next);
            }

            _progress.SetTarget(request =>
            {
                hub.Want(subscription, request);
                shared.RequestProgress(request);
            });
            while (true)
            {
                var (response, _, isOver) = hub.Take(subscription);
                if (isOver)
                {
                    if (subscription is { Header: { } header } && subscription.Next > Next)
                    {
                        // The filters have removed the last events.
                        (Next, Store) = (subscription.Next, Store.AfterQuiet(Next, subscription.Next - 1, header));
                    }

                    yield break;
                }

                if (response is null)
                {
                    if (!await hub.WaitAsync(subscription, cancellationToken))
                    {
                        yield break;
                    }

                    continue;
                }

                (Next, Store) = (After(response), Store.After(response, Next));
                _progress.Answer(response);
                yield return response;
            }
        }
        finally
        {
            (_shared, _subscription) = (null, null);
            _progress.SetTarget(null);
            shared.Leave(subscription);
        }
    }

    /// <summary>Reads from a separate server watch until it has caught up with a shared one.</summary>
    private async IAsyncEnumerable<WatchResponse> ReadOwnAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var own = open(options with { CreatedNotify = true, Origin = Store }, Next);
        _wasAlone = true;
        _progress.SetTarget(request =>
        {
            request.MinRevision = 0;
            own.RequestProgress(request);
        });
        await foreach (var response in own.ReadAllAsync(cancellationToken))
        {
            Store = own.Store;
            if (!response.Created)
            {
                Next = own.Next;
                _progress.Answer(response);
                yield return response;
            }

            if (hub.TryJoin(options with { Origin = Store }, Next) is { } joined)
            {
                Join(joined.Watch, joined.Subscription);
                yield break;
            }
        }
    }

    private void Join(SharedWatch shared, Subscription subscription)
    {
        (_shared, _subscription) = (shared, subscription);
        _progress.SetTarget(null);
    }

    private (SharedWatch Watch, Subscription Subscription)? TakeJoined() =>
        _shared is { } shared && _subscription is { } subscription ? (shared, subscription) : null;

    private long After(WatchResponse response) => response switch
    {
        { Events: [.., var last] } => last.Kv.ModRevision + 1,
        { MayOvertakeEvents: true } => Next,
        _ => response.Header.Revision + 1,
    };
}
