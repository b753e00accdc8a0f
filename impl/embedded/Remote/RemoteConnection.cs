using System.Runtime.CompilerServices;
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
