using Grpc.Core;

namespace Vigil.Sim.Engine;

/// <summary>Reads the messages of a stream, at either end.</summary>
internal abstract class MessageReader<T>(Pipe pipe) : IAsyncStreamReader<T>, IReceiver
    where T : class
{
    private TaskCompletionSource<bool>? _pending;
    private CancellationTokenRegistration _registration;
    private T? _current;

    /// <remarks>Where this throws, grpc-dotnet returns null.</remarks>
    public T Current =>
        _current ?? throw new InvalidOperationException("There is a current message only after a successful read.");

    protected static Task<bool> False { get; } = Task.FromResult(false);

    public abstract Task<bool> MoveNext(CancellationToken cancellationToken);

    public void Received(Frame frame)
    {
        var pending = Take();
        try
        {
            _current = Read(frame);
        }
        catch (RpcException failure)
        {
            pending.SetException(failure);
            return;
        }

        pending.SetResult(_current is not null);
    }

    public void Broken(Status status) => Take().SetException(ReadFailure(status));

    /// <summary>Returns the message of a frame; null if the frame ends the stream.</summary>
    /// <exception cref="RpcException">The read fails.</exception>
    protected abstract T? Read(Frame frame);

    /// <summary>The exception of .NET's gRPC libraries for a read on a broken stream.</summary>
    protected abstract Exception ReadFailure(Status status);

    /// <summary>Called when the token of the pending read is canceled. It must end that read.</summary>
    protected abstract void Cancel(CancellationToken cancellationToken);

    /// <summary>Waits for the next frame.</summary>
    protected Task<bool> ReadAsync(CancellationToken cancellationToken)
    {
        if (_pending is not null)
        {
            return Task.FromException<bool>(new InvalidOperationException(
                "Can't read the next message because the previous read is still in progress."));
        }

        var pending = _pending = new TaskCompletionSource<bool>();
        _current = null;
        pipe.Receive(this);
        if (cancellationToken.CanBeCanceled && !pending.Task.IsCompleted)
        {
            _registration = cancellationToken.Register(() => Cancel(cancellationToken));
        }

        return pending.Task;
    }

    /// <summary>Removes the pending read, which the caller completes.</summary>
    protected TaskCompletionSource<bool> Take()
    {
        var pending = _pending ?? throw new InvalidOperationException("No read is pending.");
        _pending = null;
        _registration.Dispose();
        return pending;
    }
}
