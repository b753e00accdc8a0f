using Grpc.Core;
using Vigil.Api;
using Renewal = System.Threading.Tasks.TaskCompletionSource<Vigil.Api.LeaseKeepAliveResponse>;

namespace Vigil.Client.Leases;

/// <summary>
/// A keep-alive stream that all renewals of a client share, from the first request until it breaks. Thread-safe.
/// </summary>
/// <remarks>
/// The server answers requests in order, with the lease's ID, so a response belongs to the oldest pending renewal of
/// that lease. A canceled renewal keeps its place in the queue, since its response says nothing about later ones.
/// Source: etcd <c>client/v3/lease.go</c>, <c>recvKeepAliveLoop</c>.
/// </remarks>
internal sealed class LeaseStream(Endpoint endpoint, CallHeaders headers)
{
    /// <summary>Guards the fields below; never held during a call.</summary>
    private readonly object _gate = new();
    private readonly CancellationTokenSource _end = new();

    /// <summary>Pending renewals by lease, the oldest first.</summary>
    private readonly SortedDictionary<long, Queue<Renewal>> _waiting = [];
    private readonly Queue<long> _unsent = new();
    private Exception? _failure;
    private bool _isWriting;
    private long _answers;

    /// <summary>Set by the writer; null before the first request.</summary>
    private AsyncDuplexStreamingCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse>? _call;

    public Endpoint Endpoint => endpoint;

    /// <summary>True once the stream has broken: renewals need another one.</summary>
    public bool IsOver
    {
        get
        {
            lock (_gate)
            {
                return _failure is not null;
            }
        }
    }

    /// <summary>The number of responses received.</summary>
    public long Answers
    {
        get
        {
            lock (_gate)
            {
                return _answers;
            }
        }
    }

    /// <summary>Renews a lease.</summary>
    /// <returns>The server's answer to this request.</returns>
    /// <exception cref="OperationCanceledException"><paramref name="cancellationToken"/> was canceled.</exception>
    /// <exception cref="Exception">The failure that broke the stream.</exception>
    public async Task<LeaseKeepAliveResponse> RenewAsync(long leaseId, CancellationToken cancellationToken)
    {
        var renewal = new Renewal(TaskCreationOptions.RunContinuationsAsynchronously);
        if (Add(leaseId, renewal))
        {
            // Not awaited, since it may keep writing for other callers. A failure is reported to all pending
            // renewals.
            _ = WriteAsync();
        }

        await using var canceled = cancellationToken.UnsafeRegister(
            static (state, token) => ((Renewal?)state)?.TrySetCanceled(token), renewal);
        return await renewal.Task;
    }

    /// <summary>Closes the stream. Pending renewals fail with <paramref name="failure"/>.</summary>
    public void Break(Exception failure)
    {
        List<Renewal> waiting;
        lock (_gate)
        {
            if (_failure is not null)
            {
                return;
            }

            _failure = failure;
            waiting = [.. _waiting.Values.SelectMany(queue => queue)];
        }

        _end.Cancel();
        waiting.ForEach(renewal => renewal.TrySetException(failure));
    }

    /// <returns>True if nobody is writing, so that the caller must.</returns>
    private bool Add(long leaseId, Renewal renewal)
    {
        lock (_gate)
        {
            if (_failure is not null)
            {
                renewal.TrySetException(_failure);
                return false;
            }

            if (!_waiting.TryGetValue(leaseId, out var queue))
            {
                _waiting[leaseId] = queue = new Queue<Renewal>();
            }

            queue.Enqueue(renewal);
            _unsent.Enqueue(leaseId);
            var isFirst = !_isWriting;
            _isWriting = true;
            return isFirst;
        }
    }

    /// <summary>Sends requests until none are left. Only one caller at a time.</summary>
    private async Task WriteAsync()
    {
        try
        {
            var call = await OpenAsync();
            while (TakeUnsent() is { } leaseId)
            {
                await call.RequestStream.WriteAsync(new LeaseKeepAliveRequest { ID = leaseId }, _end.Token);
            }
        }
        catch (Exception e) when (_call is not null
            && e is RpcException or InvalidOperationException or OperationCanceledException)
        {
            // The call has ended, and its reader gets the reason; a pending write only learns that it won't be sent.
        }
        catch (Exception failure)
        {
            Break(failure);
        }
    }

    private async ValueTask<AsyncDuplexStreamingCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse>> OpenAsync()
    {
        if (_call is { } open)
        {
            return open;
        }

        // If the stream was closed meanwhile, the canceled token ends the call and its reader at once.
        var metadata = await headers.GetAsync(endpoint, _end.Token);
        _call = endpoint.Lease.LeaseKeepAlive(new CallOptions(metadata, cancellationToken: _end.Token));
        _ = ReadAsync(_call);
        return _call;
    }

    private async Task ReadAsync(AsyncDuplexStreamingCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> call)
    {
        try
        {
            while (await call.ResponseStream.MoveNext(_end.Token))
            {
                Answer(call.ResponseStream.Current);
            }

            Break(Unavailable("The server closed the keep-alive stream."));
        }
        catch (Exception failure)
        {
            Break(failure);
        }
    }

    private void Answer(LeaseKeepAliveResponse response)
    {
        var answered = new List<Renewal>();
        lock (_gate)
        {
            _answers++;
            if (_waiting.TryGetValue(response.ID, out var queue))
            {
                answered.Add(queue.Dequeue());
                if (queue.Count == 0)
                {
                    _waiting.Remove(response.ID);
                }
            }
        }

        answered.ForEach(renewal => renewal.TrySetResult(response));
    }

    private long? TakeUnsent()
    {
        lock (_gate)
        {
            _isWriting = _unsent.TryDequeue(out var leaseId);
            return _isWriting ? leaseId : null;
        }
    }

    public static RpcException Unavailable(string detail) => new(new Status(StatusCode.Unavailable, detail));
}
