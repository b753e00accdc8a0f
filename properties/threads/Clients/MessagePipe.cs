using System.Threading.Channels;
using Grpc.Core;

namespace Vigil.Properties.Threads.Clients;

/// <summary>Both ends of one direction of a streaming call.</summary>
internal sealed class MessagePipe<T> : IClientStreamWriter<T>, IServerStreamWriter<T>, IAsyncStreamReader<T>
{
    private readonly Channel<T> _messages = Channel.CreateUnbounded<T>();
    private readonly Queue<Func<T>> _unflushed = new();
    private T? _current;
    private bool _isWriting;

    public WriteOptions? WriteOptions { get; set; }

    public T Current => _current ?? throw new InvalidOperationException("No message was read.");

    public async Task<bool> MoveNext(CancellationToken cancellationToken) =>
        await _messages.Reader.WaitToReadAsync(cancellationToken) && _messages.Reader.TryRead(out _current);

    public Task WriteAsync(T message) => WriteAsync(message, CancellationToken.None);

    public Task WriteAsync(T message, CancellationToken cancellationToken)
    {
        var copy = InProcessChannel.Copy(message);
        Buffer(() => copy);
        return FlushAsync(cancellationToken);
    }

    /// <summary>Adds a message that is complete only when the next flush or write sends it.</summary>
    public void Buffer(Func<T> message) => _unflushed.Enqueue(message);

    /// <summary>Takes two steps. As in gRPC, a write must not start before the previous write has ended.</summary>
    public async Task FlushAsync(CancellationToken cancellationToken)
    {
        Assert.False(Interlocked.Exchange(ref _isWriting, true), "Two writes to a stream overlap.");
        try
        {
            while (_unflushed.TryDequeue(out var message))
            {
                await _messages.Writer.WriteAsync(message(), cancellationToken);
            }

            await Task.Yield();
        }
        finally
        {
            Volatile.Write(ref _isWriting, false);
        }
    }

    public Task CompleteAsync() => Task.FromResult(_messages.Writer.TryComplete());

    public void Fail(Exception failure) => _messages.Writer.TryComplete(failure);
}
