using Grpc.Core;
using Vigil.Seams;

namespace Vigil.Sim.ModelChecker;

/// <summary>The receiving end of a call. A read completes when an action delivers a message.</summary>
internal sealed class Inbox<T> : IAsyncStreamReader<T>
    where T : class
{
    private TaskCompletionSource<bool>? _reading;
    private Exception? _failure;
    private T? _message;

    /// <summary>Whether a read waits for a message.</summary>
    public bool IsReading => _reading is not null;

    /// <summary>Takes the message. The inbox forgets it, so that it doesn't distinguish later states.</summary>
    public T Current => Interlocked.Exchange(ref _message, null) ?? throw Invariant.Unreachable("No message arrived.");

    /// <inheritdoc/>
    public Task<bool> MoveNext(CancellationToken cancellationToken) =>
        _failure is null ? (_reading = new()).Task : Task.FromException<bool>(_failure);

    /// <summary>Completes the waiting read.</summary>
    public void Deliver(T message)
    {
        _message = message;
        var reading = Interlocked.Exchange(ref _reading, null) ?? throw Invariant.Unreachable("No read is waiting.");
        reading.SetResult(true);
    }

    /// <summary>Fails the waiting read and all later reads.</summary>
    public void Fail(Exception failure)
    {
        _failure = failure;
        Interlocked.Exchange(ref _reading, null)?.SetException(failure);
    }
}
