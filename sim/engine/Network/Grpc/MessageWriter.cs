using Grpc.Core;
using Vigil.Seams;

namespace Vigil.Sim.Engine;

/// <summary>Writes the messages of a stream, at either end. A write waits until the window has room.</summary>
/// <param name="marshaller">Encodes the messages.</param>
/// <param name="pipe">Carries them.</param>
/// <param name="served">The call, if the messages are responses; otherwise null.</param>
internal sealed class MessageWriter<T>(Marshaller<T> marshaller, Pipe pipe, Exchange? served = null)
    : IServerStreamWriter<T>, IClientStreamWriter<T>
    where T : class
{
    private bool _isCompleted;
    private bool _isWriting;

    public WriteOptions? WriteOptions { get; set; }

    public Task WriteAsync(T message) => WriteAsync(message, CancellationToken.None);

    public async Task WriteAsync(T message, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        Invariant.Holds(!_isWriting, "A stream allows only one pending write. gRPC would lose the second message.");
        if (_isCompleted)
        {
            throw new InvalidOperationException("A message was written after the stream was completed.");
        }

        _isWriting = true;
        try
        {
            var frame = served is null
                ? Frame.Message(Codec.Encode(marshaller, message), isLast: false)
                : await Codec.EncodeInPartsAsync(marshaller, message, served);
            if (WriteOptions?.Flags.HasFlag(WriteFlags.BufferHint) == true)
            {
                pipe.Buffer(frame);
            }
            else
            {
                await pipe.SendAsync(frame, cancellationToken);
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            served?.ResetAtServer();
            throw;
        }
        finally
        {
            _isWriting = false;
        }
    }

    public Task CompleteAsync()
    {
        if (!_isCompleted)
        {
            _isCompleted = true;
            pipe.Put(Frame.HalfClose());
        }

        return Task.CompletedTask;
    }
}
