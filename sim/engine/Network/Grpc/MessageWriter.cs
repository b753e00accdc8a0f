using Grpc.Core;
using Vigil.Seams;

namespace Vigil.Sim.Engine;

/// <summary>Writes the messages of a stream, at either end. A write waits until the window has room.</summary>
internal abstract class MessageWriter<T>(Pipe pipe) : IAsyncStreamWriter<T>
    where T : class
{
    private bool _isWriting;

    public WriteOptions? WriteOptions { get; set; }

    public Task WriteAsync(T message) => WriteAsync(message, CancellationToken.None);

    public async Task WriteAsync(T message, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(message);
        RequireNoWrite();
        using var canceling = cancellationToken.Register(static writer => (writer as MessageWriter<T>)?.Cancel(), this);
        _isWriting = true;
        try
        {
            ThrowIfCanceled(cancellationToken);
            var frame = await EncodeAsync(message);
            ThrowIfCanceled(cancellationToken);
            if (WriteOptions?.Flags.HasFlag(WriteFlags.BufferHint) == true)
            {
                pipe.Buffer(frame);
            }
            else
            {
                await pipe.SendAsync(frame, CancellationToken.None);
            }

            ThrowIfCanceled(cancellationToken);
        }
        finally
        {
            _isWriting = false;
        }
    }

    /// <summary>Encodes a message, or throws if this end allows no write.</summary>
    protected abstract ValueTask<Frame> EncodeAsync(T message);

    /// <summary>Throws the exception of this end for a write whose token is canceled.</summary>
    protected abstract void ThrowIfCanceled(CancellationToken cancellationToken);

    /// <summary>Called when the token of a write is canceled, which ends the whole call.</summary>
    protected abstract void Cancel();

    /// <remarks>grpc-dotnet throws an exception that callers could take for the end of the stream.</remarks>
    protected void RequireNoWrite() =>
        Invariant.Holds(!_isWriting, "A stream allows only one pending write. gRPC would lose the second message.");
}
