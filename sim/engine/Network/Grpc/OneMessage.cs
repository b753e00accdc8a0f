using Grpc.Core;

namespace Vigil.Sim.Engine;

/// <summary>Reads the only frame of a call that has a single message in this direction.</summary>
/// <param name="read">Returns the message of the frame, or throws its status.</param>
/// <param name="fail">Returns the exception of a broken call.</param>
internal sealed class OneMessage<T>(Func<Frame, T> read, Func<Status, RpcException> fail) : IReceiver
{
    private readonly TaskCompletionSource<T> _result = new();

    public Task<T> ReadAsync(Pipe pipe)
    {
        pipe.Receive(this);
        return _result.Task;
    }

    public void Received(Frame frame)
    {
        try
        {
            _result.SetResult(read(frame));
        }
        catch (RpcException refusal)
        {
            _result.SetException(refusal);
        }
    }

    public void Broken(Status status) => _result.SetException(fail(status));
}
