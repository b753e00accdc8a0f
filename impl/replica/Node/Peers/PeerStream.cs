using Grpc.Core;

namespace Vigil.Replica;

/// <summary>An incoming stream of messages from another member, which the node's loop may end. Thread-safe.</summary>
internal sealed class PeerStream(CancellationToken ending) : IDisposable
{
    private readonly CancellationTokenSource _ending = CancellationTokenSource.CreateLinkedTokenSource(ending);
    private string? _reason;

    /// <summary>Cancelled when the stream ends.</summary>
    public CancellationToken Ending => _ending.Token;

    /// <summary>Ends the stream because one of its messages was refused. Only the first reason is kept.</summary>
    public void Refuse(string reason)
    {
        if (Interlocked.CompareExchange(ref _reason, reason, null) is null)
        {
            try
            {
                _ending.Cancel();
            }
            catch (ObjectDisposedException)
            {
                // The sender has ended the stream.
            }
        }
    }

    /// <exception cref="RpcException">One of its messages was refused.</exception>
    public void ThrowIfRefused()
    {
        if (Volatile.Read(ref _reason) is { } reason)
        {
            throw new RpcException(new Status(StatusCode.FailedPrecondition, $"vigil: {reason}"));
        }
    }

    public void Dispose() => _ending.Dispose();
}
