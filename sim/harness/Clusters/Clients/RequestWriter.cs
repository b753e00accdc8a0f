using Grpc.Core;
using Vigil.Api;

namespace Vigil.Sim.Harness;

/// <summary>Writes the requests of a watch stream in order, while its reader continues.</summary>
/// <remarks>
/// A server may wait for its response to be read before it reads the next request. If the client stopped reading while
/// it writes, each end would wait for the other.
/// </remarks>
internal sealed class RequestWriter(IClientStreamWriter<WatchRequest> requests, CancellationToken stop)
{
    private readonly Queue<WatchRequest> _unwritten = [];

    /// <summary>Completes when no write is pending. A write ends with its call at the latest.</summary>
    public Task Writing { get; private set; } = Task.CompletedTask;

    /// <summary>Whether an exception only says that a call has ended.</summary>
    public static bool IsEndOfCall(Exception failure) =>
        failure is RpcException or OperationCanceledException or InvalidOperationException
        || BrokenConnection.Ended(failure);

    /// <summary>Sends a request after the earlier ones.</summary>
    public void Send(WatchRequest request)
    {
        _unwritten.Enqueue(request);
        if (_unwritten.Count == 1)
        {
            Writing = WriteAllAsync();
        }
    }

    private async Task WriteAllAsync()
    {
        try
        {
            for (; _unwritten.TryPeek(out var request); _unwritten.Dequeue())
            {
                await requests.WriteAsync(request, stop);
            }
        }
        catch (Exception failure) when (IsEndOfCall(failure))
        {
            // The reader checks the call's status. The failed request stays in the queue, so no other is written.
        }
    }
}
