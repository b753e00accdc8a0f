using Grpc.Core;

namespace Vigil.Replica;

/// <summary>Recognizes the exceptions with which reading and writing fail on a gRPC stream that has ended.</summary>
internal static class StreamErrors
{
    /// <summary>Whether an exception only means that the stream has ended.</summary>
    /// <param name="failure">Thrown by a read or a write.</param>
    /// <param name="ending">Cancelled when the stream ends on purpose.</param>
    public static bool IsEnd(Exception failure, CancellationToken ending) =>
        failure is IOException
        || (ending.IsCancellationRequested
            && failure is OperationCanceledException or RpcException or InvalidOperationException);

    /// <summary>Reads the next request of a call that has nothing to do for a caller who has left.</summary>
    /// <exception cref="RpcException">
    /// The caller has disconnected. Unlike the reader's own exception, this is not logged as a failure of the service.
    /// </exception>
    public static async Task<bool> ReadAsync<T>(this IAsyncStreamReader<T> requests, CancellationToken ending)
    {
        try
        {
            return await requests.MoveNext(ending);
        }
        catch (IOException e)
        {
            throw new RpcException(new Status(StatusCode.Cancelled, "vigil: the caller has disconnected", e));
        }
    }
}
