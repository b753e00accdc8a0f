using Grpc.Core;
using Vigil.Api;
using Vigil.Client.Concurrency;

namespace Vigil.Client;

/// <summary>Makes the watches from the current revision start before a client's later calls. Thread-safe.</summary>
/// <remarks>
/// A watch is pending until it knows its start. A call that finds pending watches first reads the store's revision,
/// which becomes their start. A call never waits for a watch, because the watch might never be enumerated.
/// </remarks>
/// <param name="requests">Sends requests without regard to pending watches.</param>
/// <param name="time">The clock for <paramref name="delay"/>.</param>
/// <param name="delay">See <see cref="VigilClientOptions.WatchStartDelay"/>.</param>
internal sealed class WatchStarts(Requests requests, TimeProvider time, TimeSpan? delay)
{
    private readonly object _gate = new();
    private readonly LinkedList<Start> _pending = [];
    private ITimer? _timer;

    /// <summary>Whether watches start before a request. Other requests might have to work without a leader.</summary>
    public static bool MustPrecede<TRequest>(TRequest request) => request
        is PutRequest or DeleteRangeRequest or TxnRequest or LeaseRevokeRequest or CompactionRequest
        or RangeRequest { Serializable: false };

    /// <summary>Adds a pending watch.</summary>
    public Start Add()
    {
        var start = new Start(this);
        lock (_gate)
        {
            _pending.AddLast(start.Node);
            if (delay is { } dueTime)
            {
                _timer ??= time.CreateTimer(_ => ResolveInBackground(), null, dueTime, Timeout.InfiniteTimeSpan);
            }
        }

        return start;
    }

    /// <summary>Resolves the watches that nobody enumerates. After a failure, they remain pending.</summary>
    private void ResolveInBackground()
    {
        Start[] unread;
        lock (_gate)
        {
            _timer?.Dispose();
            _timer = null;
            unread = [.. _pending.Where(static start => !start.IsEnumerated)];
        }

        if (unread.Length > 0)
        {
            Abandonable.Leave(ReadRevisionAsync(unread, retriesForever: false, CancellationToken.None));
        }
    }

    /// <summary>Gives each pending watch its start. Completes synchronously if no watch is pending.</summary>
    /// <exception cref="RpcException">No server has responded, so the caller must not send its request.</exception>
    public Task ResolveAsync(bool retriesForever, CancellationToken cancellationToken)
    {
        Start[] starts;
        lock (_gate)
        {
            if (_pending.Count == 0)
            {
                return Task.CompletedTask;
            }

            starts = [.. _pending];
        }

        return ReadRevisionAsync(starts, retriesForever, cancellationToken);
    }

    private async Task ReadRevisionAsync(Start[] starts, bool retriesForever, CancellationToken cancellationToken)
    {
        // An empty transaction needs no permission and has no namespace, so one request serves all watches.
        var read = retriesForever
            ? requests.RepeatTxnAsync(new TxnRequest(), repeatsAfter: null, cancellationToken)
            : requests.TxnAsync(new TxnRequest(), cancellationToken);
        try
        {
            var response = await read;
            Array.ForEach(starts, start => start.Resolve(response.Header, rejection: null));
        }
        catch (RpcException e) when (!Refusals.IsTransient(e, servers: 1) && !Refusals.IsOverload(e))
        {
            // The watches fail, because they would otherwise block all calls.
            Array.ForEach(starts, start => start.Resolve(header: null, e));
        }
    }

    /// <summary>The start of one watch. After disposal, the watch is not pending.</summary>
    internal sealed class Start : IDisposable
    {
        private readonly WatchStarts _owner;
        private ResponseHeader? _header;
        private RpcException? _rejection;

        public Start(WatchStarts owner) => (_owner, Node) = (owner, new LinkedListNode<Start>(this));

        public LinkedListNode<Start> Node { get; }

        public bool IsEnumerated
        {
            get => Volatile.Read(ref field);
            set => Volatile.Write(ref field, value);
        }

        /// <summary>Ends the pending state, when the watch has received a revision itself.</summary>
        /// <returns>The header after which the watch must start, or null if no call has overtaken the watch.</returns>
        /// <exception cref="RpcException">The server rejected the read of its revision.</exception>
        public ResponseHeader? Take()
        {
            Dispose();
            return _rejection is null ? _header?.Clone() : throw new RpcException(_rejection.Status);
        }

        /// <summary>Returns the start, and reads it first if the watch is pending.</summary>
        public async Task<ResponseHeader?> ReadAsync(CancellationToken cancellationToken)
        {
            IsEnumerated = true;
            bool isPending;
            lock (_owner._gate)
            {
                isPending = Node.List is not null;
            }

            if (isPending)
            {
                await _owner.ReadRevisionAsync([this], retriesForever: true, cancellationToken);
            }

            return Take();
        }

        /// <summary>Only the first call has an effect, so the fields can be read without the lock afterward.</summary>
        public void Resolve(ResponseHeader? header, RpcException? rejection)
        {
            lock (_owner._gate)
            {
                if (Node.List is { } pending)
                {
                    pending.Remove(Node);
                    (_header, _rejection) = (header, rejection);
                }
            }
        }

        public void Dispose() => Resolve(header: null, rejection: null);
    }
}
