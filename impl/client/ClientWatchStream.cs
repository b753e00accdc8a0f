using Grpc.Core;
using Vigil.Api;
using Vigil.Seams;

namespace Vigil.Client;

/// <summary>A gRPC stream with a single watch, from its opening until it breaks or is closed.</summary>
internal sealed class ClientWatchStream : IDisposable
{
    private static readonly WatchRequest ProgressRequest = new() { ProgressRequest = new WatchProgressRequest() };

    /// <summary>
    /// The time-out for creating the watch, against servers that accept the stream and never respond.
    /// </summary>
    private readonly CancellationTokenSource _opening;

    /// <summary>Never disposed, because the monitor may cancel it while the stream is being closed.</summary>
    private readonly CancellationTokenSource _closed = new();
    private readonly CancellationTokenSource _either;
    private readonly AsyncDuplexStreamingCall<WatchRequest, WatchResponse> _call;

    /// <summary>Guards the field below.</summary>
    private readonly object _gate = new();

    /// <summary>The last write: a gRPC stream allows only one at a time.</summary>
    private Task _written = Task.CompletedTask;

    public ClientWatchStream(
        Endpoint endpoint,
        TimeSpan openingTimeout,
        Metadata? headers,
        TimeProvider time,
        CancellationToken cancellationToken)
    {
        Endpoint = endpoint;
        _opening = LongTimers.CancelAfter(openingTimeout, time);
        _either = CancellationTokenSource.CreateLinkedTokenSource(_opening.Token, _closed.Token, cancellationToken);
        _call = endpoint.Watch.Watch(new CallOptions(headers, cancellationToken: _either.Token));
    }

    public Endpoint Endpoint { get; }

    /// <summary>The failure with which the monitor broke the stream; null if it did not.</summary>
    public Exception? MonitorFailure
    {
        get => Volatile.Read(ref field);
        private set => Volatile.Write(ref field, value);
    }

    /// <summary>The highest revision that the member has reported. Any thread can read this property.</summary>
    public long MemberRevision
    {
        get => Volatile.Read(ref field);
        private set => Volatile.Write(ref field, value);
    }

    /// <summary>Runs a check in the background until the stream is closed. If it fails, the stream breaks.</summary>
    public void Monitor(Func<CancellationToken, Task> check) => _ = MonitorAsync(check);

    public Task CreateAsync(WatchRequest request) => _call.RequestStream.WriteAsync(request, _either.Token);

    /// <summary>Requests the watch's progress after any pending writes. Only valid once the watch is created.</summary>
    public Task RequestProgressAsync()
    {
        lock (_gate)
        {
            return _written = RequestProgressAsync(_written);
        }
    }

    /// <summary>Waits for the next response; <see cref="Take"/> returns it.</summary>
    /// <returns>False when the server ended the stream.</returns>
    /// <exception cref="RpcException">The stream broke.</exception>
    /// <exception cref="OperationCanceledException">
    /// The watch was not created in time, or the caller canceled it.
    /// </exception>
    /// <remarks>
    /// Deliberately not <c>async</c>, which would cost another state machine for each response and each failure.
    /// </remarks>
    public Task<bool> WaitAsync() => _call.ResponseStream.MoveNext(_either.Token);

    /// <summary>Returns the response that <see cref="WaitAsync"/> waited for.</summary>
    public WatchResponse Take()
    {
        var response = _call.ResponseStream.Current;
        MemberRevision = Math.Max(MemberRevision, response.Header?.Revision ?? 0);
        if (response.Created)
        {
            // From now on, the connection's keep-alive detects a dead server.
            _opening.Dispose();
        }

        return response;
    }

    /// <summary>Closes the stream.</summary>
    public void Dispose()
    {
        _call.Dispose();
        _either.Dispose();
        _opening.Dispose();
        _closed.Cancel();
    }

    private async Task MonitorAsync(Func<CancellationToken, Task> check)
    {
        try
        {
            await check(_closed.Token);
        }
        catch (Exception failure)
        {
            MonitorFailure = failure;
            _closed.Cancel();
        }
    }

    private async Task RequestProgressAsync(Task before)
    {
        await before;
        try
        {
            await _call.RequestStream.WriteAsync(ProgressRequest, CancellationToken.None);
        }
        catch (Exception e) when (e is RpcException or InvalidOperationException or IOException
            or HttpRequestException or OperationCanceledException)
        {
            // The stream has ended, which its reader notices too; the request is repeated on the next one.
        }
    }
}
