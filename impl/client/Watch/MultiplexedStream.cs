using Grpc.Core;
using Vigil.Api;

namespace Vigil.Client;

/// <summary>A gRPC stream and its watches, from its opening until it breaks or its last watch leaves.</summary>
/// <remarks>
/// The stream is read only while a consumer waits, so the server's flow control paces a watch that is alone. Among
/// others, a watch buffers its responses. If its buffer is full, it leaves, and continues on a stream of its own.
/// Members that don't take <see cref="WatchStreamPool.Gate"/> require it.
/// </remarks>
internal sealed class MultiplexedStream
{
    /// <summary>The watch ID in responses to progress requests.</summary>
    public const long AllWatches = -1;

    private readonly WatchStreamPool _streams;
    private readonly AsyncDuplexStreamingCall<WatchRequest, WatchResponse> _call;

    /// <summary>Never disposed, because several threads can cancel it.</summary>
    private readonly CancellationTokenSource _closed = new();

    /// <summary>A server responds to creations in order. A watch that has left keeps its place.</summary>
    private readonly Queue<WatchOnStream> _creating = [];
    private readonly SortedDictionary<long, WatchOnStream> _created = [];
    private int _count;
    private bool _wasShared;
    private bool _isReading;

    /// <summary>The last write: a gRPC stream allows only one at a time.</summary>
    private Task _written = Task.CompletedTask;

    public MultiplexedStream(WatchStreamPool streams, Endpoint endpoint, bool requiresLeader, Metadata? headers)
    {
        (_streams, Endpoint, RequiresLeader) = (streams, endpoint, requiresLeader);
        Progress = new StreamProgress(this, streams);
        _call = endpoint.Watch.Watch(new CallOptions(headers, cancellationToken: _closed.Token));
    }

    public Endpoint Endpoint { get; }

    public bool RequiresLeader { get; }

    public StreamProgress Progress { get; }

    /// <summary>The highest revision that the member has reported.</summary>
    public long MemberRevision { get; set; }

    /// <summary>The number of consumers that wait for a response.</summary>
    public int Readers { get; set; }

    /// <summary>Returns a copy of the watches that have not left, including those that are being created.</summary>
    public List<WatchOnStream> ListWatches() =>
        [.. _created.Values, .. _creating.Where(static watch => watch.End == WatchOnStreamEnd.None)];

    /// <summary>Requests a new watch.</summary>
    public WatchOnStream Add(WatchCreateRequest request)
    {
        var watch = new WatchOnStream(this, _streams, request) { IsJoining = MemberRevision > 0 };
        _wasShared |= ++_count > 1;
        Create(watch);
        return watch;
    }

    /// <summary>Replaces the server's watch without the consumer's knowledge.</summary>
    /// <param name="watch">A confirmed watch.</param>
    /// <param name="startRevision">The revision after <see cref="WatchOnStream.Reached"/>; 0 if that is next.</param>
    public void Recreate(WatchOnStream watch, long startRevision)
    {
        Cancel(watch);
        watch.Request = new WatchCreateRequest(watch.Request) { StartRevision = startRevision };
        Create(watch);
    }

    /// <summary>Gives a watch a response. A watch whose buffer is full leaves instead.</summary>
    public void Offer(WatchOnStream watch, WatchResponse response)
    {
        if (!watch.TryOffer(response))
        {
            Remove(watch, WatchOnStreamEnd.Separated);
        }
    }

    /// <summary>Removes a watch, unless it has left. Its consumer still gets the buffered responses.</summary>
    public void Remove(WatchOnStream watch, WatchOnStreamEnd end, Exception? failure = null)
    {
        if (watch.End != WatchOnStreamEnd.None)
        {
            return;
        }

        if (--_count == 0)
        {
            _streams.StopSharing(this);
        }

        Cancel(watch);
        watch.OnEnded(end, failure);
    }

    /// <summary>Sends a request after the earlier ones.</summary>
    public void Write(WatchRequest request) => _written = WriteAsync(_written, request);

    /// <summary>Runs work in the background until the stream is closed. If it fails, the stream breaks.</summary>
    public void Run(Func<CancellationToken, Task> work) => _ = RunAsync(work);

    /// <summary>Reads responses in the background for as long as a consumer waits. Takes the lock.</summary>
    public void StartReading()
    {
        lock (_streams.Gate)
        {
            if (_isReading || Readers == 0)
            {
                return;
            }

            _isReading = true;
        }

        _ = ReadAsync();
    }

    /// <summary>Removes a watch for its consumer. The last watch closes the stream. Takes the lock.</summary>
    public void Leave(WatchOnStream watch)
    {
        lock (_streams.Gate)
        {
            Remove(watch, WatchOnStreamEnd.Broken);
            if (_count > 0)
            {
                return;
            }
        }

        _call.Dispose();
        _closed.Cancel();
    }

    /// <summary>Ends the stream and all its watches. Takes the lock.</summary>
    /// <param name="failure">The cause; null if the server has closed the stream.</param>
    public void Break(Exception? failure)
    {
        lock (_streams.Gate)
        {
            // One watch may have caused a rejection. It occurs again, and is reported, on the stream of that watch.
            var mayBeOfOne = _wasShared && failure is RpcException && !_streams.IsInterruption(failure);
            foreach (var watch in ListWatches())
            {
                // While nobody reads a stream, it can break unnoticed. That is no failed attempt of a new watch.
                var end = mayBeOfOne ? WatchOnStreamEnd.Separated
                    : watch.IsJoining ? WatchOnStreamEnd.Moved
                    : WatchOnStreamEnd.Broken;
                Remove(watch, end, failure);
            }
        }

        _closed.Cancel();
    }

    /// <summary>Gives up the creation of a watch. Takes the lock.</summary>
    public void TimeOut(WatchOnStream watch)
    {
        lock (_streams.Gate)
        {
            if (watch is { IsConfirmed: false, End: WatchOnStreamEnd.None })
            {
                Retire(watch, Requests.TimedOut());
            }
        }
    }

    private void Create(WatchOnStream watch)
    {
        _creating.Enqueue(watch);
        Progress.OnCreating(watch);
        Write(new WatchRequest { CreateRequest = watch.Request });
    }

    /// <remarks>etcd keeps even a compacted watch until it is canceled, and reports no progress meanwhile.</remarks>
    private void Cancel(WatchOnStream watch)
    {
        if (watch.Id is { } id)
        {
            watch.Id = null;
            _created.Remove(id);
            if (_count > 0)
            {
                Write(new WatchRequest { CancelRequest = new WatchCancelRequest { WatchId = id } });
            }
        }
    }

    /// <summary>Handles a stream that can't create watches anymore. Its existing watches continue.</summary>
    private void Retire(WatchOnStream watch, Exception failure)
    {
        if (_created.Values.Any(other => other != watch))
        {
            _streams.StopSharing(this);
            Remove(watch, WatchOnStreamEnd.Moved);
        }
        else
        {
            Remove(watch, WatchOnStreamEnd.Broken, failure);
            ListWatches().ForEach(other => Remove(other, WatchOnStreamEnd.Broken, failure));
        }
    }

    private async Task RunAsync(Func<CancellationToken, Task> work)
    {
        // The caller holds the lock.
        await Task.Yield();
        try
        {
            await work(_closed.Token);
        }
        catch (Exception failure)
        {
            Break(failure);
        }
    }

    private async Task WriteAsync(Task before, WatchRequest request)
    {
        // The caller holds the lock.
        await Task.Yield();
        await before;
        try
        {
            if (!_closed.IsCancellationRequested)
            {
                await _call.RequestStream.WriteAsync(request, CancellationToken.None);
            }
        }
        catch (Exception e) when (e is RpcException or InvalidOperationException or IOException
            or HttpRequestException or OperationCanceledException)
        {
            // The stream has ended, and its reader gets the reason.
        }
    }

    private async Task ReadAsync()
    {
        try
        {
            while (await _call.ResponseStream.MoveNext(_closed.Token))
            {
                var response = _call.ResponseStream.Current;
                lock (_streams.Gate)
                {
                    Route(response);
                    _isReading = Readers > 0;
                    if (!_isReading)
                    {
                        return;
                    }
                }

                // This loop may be running in the call of a consumer, which must not wait for other watches.
                await Task.Yield();
            }

            Break(failure: null);
        }
        catch (Exception failure)
        {
            Break(failure);
        }
    }

    private void Route(WatchResponse response)
    {
        MemberRevision = Math.Max(MemberRevision, response.Header?.Revision ?? 0);
        if (response.Created)
        {
            if (_creating.TryDequeue(out var requested))
            {
                OnCreated(requested, response);
            }
        }
        else if (response is { WatchId: AllWatches, IsProgressNotify: true, Header: { } header })
        {
            Progress.OnResponse(header);
        }
        else if (_created.TryGetValue(response.WatchId, out var watch))
        {
            OnResponse(watch, response);
        }
    }

    private void OnCreated(WatchOnStream watch, WatchResponse response)
    {
        if (response.Canceled)
        {
            OnCanceled(watch, response);
            return;
        }

        watch.Id = response.WatchId;
        Progress.OnCreated(watch, response.Header.Revision);
        _created.Add(response.WatchId, watch);
        var hasLeft = watch.End != WatchOnStreamEnd.None;
        if (hasLeft)
        {
            Cancel(watch);
        }
        else if (!watch.IsConfirmed)
        {
            Offer(watch, response);
        }
        else if (watch.Request.StartRevision == 0 && response.Header.Revision != watch.Reached)
        {
            Recreate(watch, watch.Reached + 1);
        }

        if (hasLeft || Progress.IsInFuture(watch))
        {
            // This watch may have kept the server from responding to a progress request.
            Progress.RepeatIfOwed();
        }
    }

    private void OnResponse(WatchOnStream watch, WatchResponse response)
    {
        if (response.Canceled)
        {
            OnCanceled(watch, response);
            return;
        }

        Progress.HasEvents |= response.Events.Count > 0;
        try
        {
            if (watch.Fragments.Add(response) is { } complete)
            {
                Offer(watch, complete);
            }
        }
        catch (RpcException tooLarge)
        {
            Remove(watch, WatchOnStreamEnd.Broken, tooLarge);
        }
    }

    private void OnCanceled(WatchOnStream watch, WatchResponse response)
    {
        if (_streams.HasExpired(response.CancelReason))
        {
            // A stream keeps the token with which it was opened.
            Retire(watch, new OperationCanceledException(response.CancelReason));
        }
        else if (response.Created && _created.Count > 0)
        {
            // The reason may be a limit of this stream.
            Remove(watch, WatchOnStreamEnd.Separated);
        }
        else
        {
            Offer(watch, response);
            Remove(watch, WatchOnStreamEnd.Broken);
        }
    }
}
