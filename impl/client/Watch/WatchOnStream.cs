using Google.Protobuf;
using Vigil.Api;
using Vigil.Seams;

namespace Vigil.Client;

/// <summary>A watch on one stream, with the responses that its consumer has not read yet.</summary>
/// <remarks>
/// The consumer calls <see cref="Start"/>, <see cref="ReadAsync"/> and <see cref="Dispose"/>. All other members require
/// <see cref="WatchStreamPool.Gate"/> until the watch has ended.
/// </remarks>
internal sealed class WatchOnStream(MultiplexedStream stream, WatchStreamPool streams, WatchCreateRequest request)
    : IDisposable
{
    private readonly ResponseBuffer _buffer = new(streams.Options);
    private TaskCompletionSource? _reader;
    private CancellationTokenRegistration _cancellation;

    /// <summary>The time-out for the creation, against servers that accept a stream and never respond.</summary>
    private CancellationTokenSource? _creation;

    public MultiplexedStream Stream => stream;

    /// <summary>The request that the server received last.</summary>
    public WatchCreateRequest Request { get; set; } = request;

    /// <summary>A key that the user may read.</summary>
    public ByteString Key => Request.Key.IsEmpty ? KeySelector.All.Key : Request.Key;

    public Fragments Fragments { get; } = new(streams.Options.FragmentedBytesMax);

    /// <summary>Whether the watch isn't confirmed yet, and was added to a stream that had responses.</summary>
    public bool IsJoining { get; set; }

    /// <summary>The ID that the server has assigned; null until it responds to <see cref="Request"/>.</summary>
    public long? Id { get; set; }

    /// <summary>Whether the consumer was given the confirmation of the creation.</summary>
    public bool IsConfirmed { get; private set; }

    /// <summary>The revision up to which the consumer was given everything that it watches.</summary>
    public long Reached { get; private set; } = request.StartRevision - 1;

    /// <summary>The member's revision when it created the watch; 0 if no earlier request was unsettled.</summary>
    public long CreatedRevision { get; set; }

    /// <summary>The number of progress requests that the stream had sent before <see cref="Request"/>.</summary>
    public long EarlierRequests { get; set; }

    /// <summary>The revision that a progress response must reach for the consumer; 0 if it has not asked.</summary>
    public long OwedRevision { get; set; }

    /// <summary>The number of periodic checks since the last event.</summary>
    public int QuietChecks { get; set; }

    /// <summary>Whether the consumer is waiting for a response.</summary>
    public bool IsAwaited => _reader is not null;

    public WatchOnStreamEnd End { get; private set; }

    /// <summary>What broke the watch; null if the server or the consumer ended it without an error.</summary>
    public Exception? Failure { get; private set; }

    /// <summary>Starts the time-out for the creation, and ends the watch when a token is canceled.</summary>
    public void Start(CancellationToken cancellationToken)
    {
        _creation = LongTimers.CancelAfter(streams.Options.RequestTimeout, streams.Time);
        _creation.Token.Register(() => stream.TimeOut(this));
        _cancellation = cancellationToken.Register(() => stream.Leave(this));
    }

    /// <summary>Reads the next response.</summary>
    /// <returns>Null when the watch has ended, and all earlier responses were read.</returns>
    public async ValueTask<WatchResponse?> ReadAsync()
    {
        WatchResponse? response;
        while (!TryTake(out response, out var arrival))
        {
            stream.StartReading();
            await arrival;
        }

        // From now on, the connection's keep-alive detects a dead server.
        DisposeTimeout();
        return response;
    }

    /// <summary>Gives the consumer a response, unless its buffer is full.</summary>
    public bool TryOffer(WatchResponse response)
    {
        if (!_buffer.TryAdd(response))
        {
            return false;
        }

        IsConfirmed |= response.Created;
        IsJoining &= !IsConfirmed;
        if (response.Events.Count > 0)
        {
            (Reached, QuietChecks) = (Math.Max(Reached, response.Events[^1].Kv.ModRevision), 0);
        }
        else if (response.IsProgressNotify || (response.Created && Request.StartRevision == 0))
        {
            Reached = Math.Max(Reached, response.Header.Revision);
        }

        Wake();
        return true;
    }

    /// <summary>Records that the watch has left its stream.</summary>
    public void OnEnded(WatchOnStreamEnd end, Exception? failure)
    {
        (End, Failure) = (end, failure);
        Wake();
    }

    public void Dispose()
    {
        _cancellation.Unregister();
        DisposeTimeout();
        stream.Leave(this);
    }

    private bool TryTake(out WatchResponse? response, out Task arrival)
    {
        lock (streams.Gate)
        {
            (response, arrival) = (_buffer.Take(), Task.CompletedTask);
            if (response is not null || End != WatchOnStreamEnd.None)
            {
                return true;
            }

            // The consumer's code must not run under the lock, or delay the other watches.
            _reader = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            arrival = _reader.Task;
            stream.Readers++;
            return false;
        }
    }

    private void Wake()
    {
        if (_reader is { } reader)
        {
            _reader = null;
            stream.Readers--;
            reader.SetResult();
        }
    }

    private void DisposeTimeout()
    {
        _creation?.Dispose();
        _creation = null;
    }
}
