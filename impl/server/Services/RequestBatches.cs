using Grpc.Core;
using Vigil.Api;
using Vigil.Replica;

namespace Vigil.Server;

/// <summary>Reads all renewals of a stream that have already arrived as one batch. Not thread-safe.</summary>
/// <remarks>A batch has only the lease IDs, because unknown fields can make a request large.</remarks>
/// <param name="requests">The stream. Its transport buffers the requests that arrive while a batch is served.</param>
/// <param name="maxCount">The maximum number of requests in a batch.</param>
/// <param name="ending">Ends the stream.</param>
internal sealed class RequestBatches(
    IAsyncStreamReader<LeaseKeepAliveRequest> requests, int maxCount, CancellationToken ending) : IAsyncDisposable
{
    private readonly CancellationTokenSource _reading = CancellationTokenSource.CreateLinkedTokenSource(ending);

    /// <summary>The read that follows the last batch; null before the first batch.</summary>
    private Task<bool>? _next;

    /// <summary>Waits for at least one request. A read error is thrown after the requests that precede it.</summary>
    /// <returns>An empty list at the end of the stream.</returns>
    public async Task<List<long>> ReadAsync()
    {
        var batch = new List<long>();
        _next ??= MoveNextAsync();
        while ((batch.Count == 0 || _next.IsCompletedSuccessfully) && batch.Count < maxCount && await _next)
        {
            batch.Add(requests.Current.ID);
            _next = MoveNextAsync();
        }

        return batch;
    }

    /// <summary>Ends the pending read, which must not outlive the call.</summary>
    public async ValueTask DisposeAsync()
    {
        _reading.Cancel();
        try
        {
            await (_next ?? Task.CompletedTask);
        }
        catch (Exception e) when (StreamErrors.IsEnd(e, _reading.Token))
        {
            // The call is already ending with its own status.
        }
        finally
        {
            _reading.Dispose();
        }
    }

    /// <summary>Returns every failure in the task, even if the stream throws it synchronously.</summary>
    private async Task<bool> MoveNextAsync() => await requests.MoveNext(_reading.Token);
}
