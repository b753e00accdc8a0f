using Grpc.Core;
using Vigil.Model;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Suites;

/// <summary>A watch stream without the client library. Nothing else happens until it has sent what it owes.</summary>
internal sealed class GrpcStream : IDisposable
{
    private readonly SimWorld _world;
    private readonly AsyncDuplexStreamingCall<Api.WatchRequest, Api.WatchResponse> _call;
    private readonly FragmentJoiner _fragments;
    private readonly StreamChecker _checker;

    /// <summary>An event can arrive before the model has its write, so the checks come later.</summary>
    private readonly Queue<WatchResponse> _received = [];
    private bool _isClosed;

    /// <summary>Opens a stream.</summary>
    public GrpcStream(SimWorld world, CallInvoker server, ModelStore model)
    {
        (_world, _checker) = (world, new StreamChecker(model));
        _call = new Api.Watch.WatchClient(server).Watch();
        _fragments = new FragmentJoiner(isWanted: true, maxBytes: null, (law, what) => world.Fail(law.Name, what));
        _ = world.Test.Spawn("stream", ReadAsync);
    }

    /// <summary>Whether requests can still be sent. Responses go on arriving afterwards.</summary>
    public bool IsWritable { get; private set; } = true;

    /// <summary>Sends a request; null to end the requests.</summary>
    public Task SendAsync(Api.WatchRequest? request)
    {
        switch (request)
        {
            case null:
                IsWritable = false;
                return _call.RequestStream.CompleteAsync();
            case { CreateRequest: { } create }:
                // The notifications of a watch with this ID could not be told from responses to the stream.
                create.ProgressNotify &= create.WatchId != WatchResponse.NoWatchId;
                _checker.Create(create.ToModel());
                break;
            case { CancelRequest.WatchId: var id }:
                _checker.Cancel(id);
                break;
            case { ProgressRequest: not null }:
                _checker.RequestProgress();
                break;
        }

        return _call.RequestStream.WriteAsync(request);
    }

    /// <summary>Checks what has arrived, and that nothing is missing.</summary>
    /// <exception cref="WatchViolationException">The model disagrees.</exception>
    public void Check()
    {
        while (_received.TryDequeue(out var response))
        {
            _checker.Check(response.From(EventSource.History));
        }

        _checker.Idle();
    }

    /// <summary>Cancels the stream.</summary>
    public void Dispose()
    {
        _isClosed = true;
        _call.Dispose();
    }

    private async Task ReadAsync()
    {
        try
        {
            while (await _call.ResponseStream.MoveNext(CancellationToken.None))
            {
                Receive(_call.ResponseStream.Current);
            }

            _world.Fail(Law.Compatible.Name, "the server has ended a watch stream");
        }
        catch (Exception e) when (
            _isClosed && e is RpcException or OperationCanceledException or ObjectDisposedException)
        {
            // It was canceled.
        }
    }

    private void Receive(Api.WatchResponse part)
    {
        if (part.Fragment && !_checker.Watches.Any(one => one.Id == part.WatchId && one.Watch.Request.Fragment))
        {
            _world.Fail(Law.Compatible.Name, $"watch {part.WatchId} got a fragment, but did not request fragments");
        }

        if (_fragments.Join(part) is { } response)
        {
            _received.Enqueue(response.ToModel());
        }
    }
}
