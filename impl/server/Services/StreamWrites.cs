using Grpc.Core;

namespace Vigil.Server;

/// <summary>Writes to gRPC streams that the server may end at any time.</summary>
internal static class StreamWrites
{
    /// <summary>Lets the transport keep a message until a later message is written without these options.</summary>
    public static readonly WriteOptions Unflushed = new(WriteFlags.BufferHint);

    /// <summary>Writes a message, and stops waiting for the client when the stream has to end.</summary>
    /// <remarks>
    /// The token is not given to gRPC, which resets the stream if it is cancelled during a write: the client would not
    /// get the status. So the client gets the message and the status as soon as it reads.
    /// </remarks>
    /// <param name="responses">The stream.</param>
    /// <param name="message">The message.</param>
    /// <param name="ending">Cancelled when the stream has to end.</param>
    /// <exception cref="OperationCanceledException">The stream has to end.</exception>
    public static Task SendAsync<T>(this IServerStreamWriter<T> responses, T message, CancellationToken ending)
    {
        ending.ThrowIfCancellationRequested();
        return responses.WriteAsync(message, CancellationToken.None).WaitAsync(ending);
    }
}
