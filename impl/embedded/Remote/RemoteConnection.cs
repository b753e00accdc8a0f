using System.Runtime.CompilerServices;
using Google.Protobuf;
using Grpc.Core;
using Vigil.Client;
using Vigil.Seams;

namespace Vigil.Embedded.Remote;

/// <summary>Makes the calls of a client end and fail like those of a store in this process.</summary>
internal sealed class RemoteConnection(VigilClient client, bool ownsClient) : IAsyncDisposable
{
    private readonly CancellationTokenSource _closed = new();

    public VigilClient Client => client;

    public KnownRevisions Revisions { get; } = new();

    /// <summary>Canceled when the store is disposed.</summary>
    public CancellationToken Closed => _closed.Token;

    public void ThrowIfEnded(CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        ObjectDisposedException.ThrowIf(_closed.IsCancellationRequested, typeof(VigilStore));
    }

    /// <summary>Makes a call, with a token that disposal also cancels.</summary>
    public Task<T> CallAsync<T>(Func<CancellationToken, Task<T>> call, CancellationToken cancellationToken)
    {
        using (CallerContext.Leave())
        {
            return LinkAsync();
        }

        async Task<T> LinkAsync()
        {
            using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _closed.Token);
            return await TranslateAsync(() => new ValueTask<T>(call(ending.Token)), cancellationToken);
        }
    }

    /// <summary>Reads a stream, with a token that disposal also cancels.</summary>
    public async IAsyncEnumerable<T> StreamAsync<T>(
        Func<CancellationToken, IAsyncEnumerable<T>> open, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _closed.Token);
        await using var items = open(ending.Token).GetAsyncEnumerator(ending.Token);
        while (await TranslateAsync(items.MoveNextAsync, cancellationToken))
        {
            yield return items.Current;
        }
    }

    /// <summary>Asks for the oldest readable revision. Returns 0 if the server doesn't report it.</summary>
    /// <param name="key">Any key that the user may read.</param>
    /// <param name="cancellationToken">Cancels the read.</param>
    public async Task<long> AskOldestRevisionAsync(ByteString key, CancellationToken cancellationToken)
    {
        var probe = StoreMark.Probe(key);
        probe.SeenRevision = 1;
        return (await client.GetAsync(probe, cancellationToken)).OldestRevision;
    }

    public ValueTask DisposeAsync()
    {
        _closed.Cancel();
        return ownsClient ? client.DisposeAsync() : ValueTask.CompletedTask;
    }

    private async ValueTask<T> TranslateAsync<T>(Func<ValueTask<T>> step, CancellationToken cancellationToken)
    {
        ThrowIfEnded(cancellationToken);
        try
        {
            return await step();
        }
        catch (Exception e) when (
            e is RpcException or OperationCanceledException or (WatchCanceledException and not WatchCompactedException))
        {
            ThrowIfEnded(cancellationToken);
            throw RemoteErrors.Translate(e);
        }
    }
}
