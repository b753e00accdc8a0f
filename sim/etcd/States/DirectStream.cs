using Google.Protobuf;
using Vigil.Api;

namespace Vigil.Sim.Etcd;

/// <summary>A watch stream whose server waits at each write, until the search delivers the response.</summary>
internal sealed class DirectStream
{
    private readonly CancellationTokenSource _broken = new();
    private readonly List<byte[]> _requests = [];
    private TaskCompletionSource? _reading;
    private (byte[] Response, TaskCompletionSource Done)? _writing;

    /// <summary>Canceled when the stream breaks.</summary>
    public CancellationToken Broken => _broken.Token;

    /// <summary>Whether a response waits for its delivery.</summary>
    public bool HasResponse => _writing is not null;

    /// <summary>Sends a request of the client.</summary>
    public void Send(WatchRequest request)
    {
        _requests.Add(request.ToByteArray());
        _reading?.TrySetResult();
    }

    /// <summary>Takes the waiting response, and lets the server continue.</summary>
    public WatchResponse Deliver()
    {
        var (response, done) = _writing ?? throw Seams.Invariant.Unreachable("No response is waiting.");
        _writing = null;
        done.SetResult();
        return WatchResponse.Parser.ParseFrom(response);
    }

    /// <summary>Breaks the stream. A waiting response is lost.</summary>
    public void Break()
    {
        _broken.Cancel();
        _reading?.TrySetCanceled(Broken);
        _writing?.Done.SetCanceled(Broken);
        _writing = null;
    }

    /// <summary>Waits for the next request.</summary>
    public async Task<byte[]> ReadAsync(CancellationToken stop)
    {
        Broken.ThrowIfCancellationRequested();
        if (_requests.Count == 0)
        {
            var reading = _reading = new TaskCompletionSource();
            using var stopping = stop.Register(() => reading.TrySetCanceled(stop));
            await reading.Task;
            _reading = null;
        }

        var request = _requests[0];
        _requests.RemoveAt(0);
        return request;
    }

    /// <summary>Waits until a response is delivered.</summary>
    /// <exception cref="InvalidOperationException">Another write is waiting, which gRPC doesn't allow.</exception>
    public Task WriteAsync(byte[] response)
    {
        if (Broken.IsCancellationRequested)
        {
            return Task.FromCanceled(Broken);
        }

        _writing = HasResponse
            ? throw new InvalidOperationException("Can't write the message because the previous write is in progress.")
            : (response, new TaskCompletionSource());
        return _writing.Value.Done.Task;
    }
}
