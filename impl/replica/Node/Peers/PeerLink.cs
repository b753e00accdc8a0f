using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Vigil.Api.Peers;
using Vigil.Raft;
using Vigil.Seams;
using Vigil.Storage;

namespace Vigil.Replica;

/// <summary>A link to another member: an ordered stream of messages, which is reopened whenever it breaks.</summary>
/// <remarks>Messages that can't be sent are dropped: Raft retransmits what is still needed. Thread-safe.</remarks>
internal sealed class PeerLink(
    ulong cluster, Api.Member self, Api.Member member, CallInvoker invoker, NodeOptions options, TimeProvider time)
{
    /// <summary>The maximum number of waiting messages; more only accumulate for a member that is down.</summary>
    private const int MaxMessages = 4096;

    /// <summary>The kind of a placeholder that makes the link send a batch without messages.</summary>
    private const MessageKind Placeholder = default;

    private readonly Peer.PeerClient _client = new(invoker);
    private readonly CancellationTokenSource _ending = new();

    private readonly Mailbox<Message> _waiting = new();

    /// <summary>Messages taken from the mailbox and not sent yet. Used by the sending task only.</summary>
    private readonly Queue<Message> _taken = new();

    /// <summary>The size of the entries that wait to be sent.</summary>
    private long _entryBytes;

    /// <summary>The size of the entries that the current write waits for.</summary>
    private long _writingBytes;

    public Api.Member Member => member;

    /// <summary>The connection for this member's contacts, once it was needed. Used by the node's loop only.</summary>
    public CallInvoker? ContactInvoker { get; set; }

    /// <inheritdoc cref="ReplicatedState.HasRun"/>
    public bool HasRun
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>Says which of the entries to send are unverified.</summary>
    public required DataVerification Verification { get; init; }

    /// <summary>Called when the other member can't be reached and messages were lost.</summary>
    public Action? OnUnreachable { get; init; }

    /// <summary>Called when a stream had ended before this side noticed: the last messages may be lost.</summary>
    public Action? OnDoubt { get; init; }

    /// <summary>Called when the other member reports that this one was removed.</summary>
    public Action? OnRemoved { get; init; }

    /// <summary>
    /// Called when the other member refuses this one's messages, with the reason; null for no callback.
    /// </summary>
    public Action<Api.Member, string>? OnRefused { get; init; }

    /// <inheritdoc cref="NodeParts.Observer"/>
    public INodeObserver? Observer { get; init; }

    /// <summary>Cancelled when the link stops.</summary>
    public CancellationToken Ending => _ending.Token;

    /// <summary>The size of the waiting entries from which on further entries are dropped.</summary>
    public long MaxEntryBytes { get; init; }

    /// <summary>The size of the entries that a new message would have to wait for.</summary>
    public long BytesAhead => Interlocked.Read(ref _entryBytes) + Interlocked.Read(ref _writingBytes);

    public void Add(Message message)
    {
        var bytes = message.EntryBytes;
        var hasRoom = bytes == 0 || Interlocked.Read(ref _entryBytes) < MaxEntryBytes;
        if (hasRoom && _waiting.Add(message, MaxMessages) == EnqueueResult.Taken)
        {
            Interlocked.Add(ref _entryBytes, bytes);
        }
    }

    /// <summary>Sends an empty batch: if this member was removed, the other one answers so.</summary>
    public void Greet() => _waiting.Add(new Message { Kind = Placeholder, To = 0 }, MaxMessages);

    /// <summary>Sends an empty batch with a term, unless a message is already waiting.</summary>
    public void Contact(long term) => _waiting.Add(new Message { Kind = Placeholder, To = 0, Term = term }, limit: 1);

    /// <summary>Sends a contact that rejects a forwarded write.</summary>
    public void RejectWrite(long term, ulong sequence) => _waiting.Add(
        new Message { Kind = Placeholder, To = 0, Term = term, Reject = true, Context = unchecked((long)sequence) },
        options.MaxProposals);

    public void Stop()
    {
        _ending.Cancel();
        _waiting.Close();
    }

    /// <summary>Runs a link that may replace another link, so that the back-off between their streams holds.</summary>
    public async Task RunAfterPauseAsync()
    {
        await PauseAsync();
        await RunAsync();
    }

    public async Task RunAsync()
    {
        while (!_ending.IsCancellationRequested)
        {
            await WaitAsync();
            switch (await SendAllAsync())
            {
                case StreamEnd.Idle:
                    OnDoubt?.Invoke();
                    await PauseAsync();
                    break;
                case StreamEnd.Broken:
                    var lost = _waiting.Take().Concat(_taken);
                    Interlocked.Add(ref _entryBytes, -lost.Sum(static message => message.EntryBytes));
                    _taken.Clear();
                    OnUnreachable?.Invoke();
                    await PauseAsync();
                    break;
                default:
                    break;
            }
        }
    }

    /// <summary>Sends a snapshot.</summary>
    /// <returns>Whether the other member has received the complete snapshot.</returns>
    /// <exception cref="StorageException">The snapshot is damaged, and was not sent completely.</exception>
    public async Task<bool> InstallAsync(Message message, Snapshot snapshot)
    {
        try
        {
            var (length, parts) = MemberSnapshot.Of(snapshot).Export();
            using var call = _client.Install(cancellationToken: _ending.Token);
            var head = new SnapshotChunk
            {
                Cluster = cluster,
                Message = message.ToWire(),
                Index = snapshot.Index,
                Term = snapshot.Term,
                Size = length,
            };
            head.Voters.Add(snapshot.Conf.Voters);
            head.Learners.Add(snapshot.Conf.Learners);
            await call.RequestStream.WriteAsync(head, _ending.Token);
            foreach (var part in parts)
            {
                for (var at = 0; at < part.Length; at += options.ChunkBytes)
                {
                    var chunk = part.Slice(at, Math.Min(options.ChunkBytes, part.Length - at));
                    await call.RequestStream.WriteAsync(
                        new SnapshotChunk { Data = UnsafeByteOperations.UnsafeWrap(chunk) }, _ending.Token);
                }
            }

            await call.RequestStream.CompleteAsync();
            await call.ResponseAsync;
            Observer?.SnapshotSent(member.ID, length);
            return true;
        }
        catch (Exception e) when (IsBroken(e) || e is OutOfMemoryException)
        {
            // Raft sends it again.
            return false;
        }
    }

    private static bool IsBroken(Exception failure) =>
        BrokenConnection.Ended(failure)
        || failure is RpcException or OperationCanceledException or InvalidOperationException;

    private async Task<StreamEnd> SendAllAsync()
    {
        using var call = _client.Send(cancellationToken: _ending.Token);
        var previousBytes = 0L;
        try
        {
            while (!_ending.IsCancellationRequested)
            {
                if (TakeBatch(out var entryBytes) is { } batch)
                {
                    // The previous batch may still fill the stream's window.
                    Interlocked.Exchange(ref _writingBytes, previousBytes + entryBytes);
                    previousBytes = entryBytes;
                    Observer?.Sending(member.ID, batch);
                    await call.RequestStream.WriteAsync(batch, _ending.Token);
                    Interlocked.Exchange(ref _writingBytes, 0);
                }
                else
                {
                    await WaitAsync();
                    if (call.ResponseAsync.IsCompleted && !_ending.IsCancellationRequested)
                    {
                        await ReadRefusalAsync(call);
                        return StreamEnd.Idle;
                    }
                }
            }

            return StreamEnd.Stopped;
        }
        catch (Exception e) when (IsBroken(e))
        {
            Interlocked.Exchange(ref _writingBytes, 0);
            await ReadRefusalAsync(call);
            return _ending.IsCancellationRequested ? StreamEnd.Stopped : StreamEnd.Broken;
        }
    }

    /// <summary>Reads why the call ended: a failed write does not say it, but the response does.</summary>
    private async Task ReadRefusalAsync(AsyncClientStreamingCall<RaftBatch, RaftAck> call)
    {
        try
        {
            await call.ResponseAsync;
        }
        catch (RpcException e) when (e.Status.Detail == PeerService.Removed)
        {
            OnRemoved?.Invoke();
        }
        catch (RpcException e) when (e.StatusCode is StatusCode.FailedPrecondition or StatusCode.Unauthenticated)
        {
            OnRefused?.Invoke(member, e.Status.Detail);
        }
        catch (Exception e) when (IsBroken(e))
        {
            // Other failures are temporary.
        }
    }

    private RaftBatch? TakeBatch(out long entryBytes)
    {
        entryBytes = 0;
        foreach (var message in _waiting.Take())
        {
            _taken.Enqueue(message);
        }

        if (_taken.Count == 0)
        {
            return null;
        }

        var batch = new RaftBatch { Cluster = cluster, Sender = self, ReceiverHasRun = HasRun };
        batch.UnverifiedIndex = options.ComparesData ? Verification.UnverifiedIndex : 0;
        for (var bytes = 0L; bytes < PeerBounds.BatchBytes && _taken.TryDequeue(out var message);)
        {
            if (message.Kind == Placeholder)
            {
                batch.ContactTerm = message.Term;
                if (message.Reject)
                {
                    batch.RejectedWrites.Add(unchecked((ulong)message.Context));
                }

                continue;
            }

            batch.Messages.Add(message.ToWire());
            entryBytes += message.EntryBytes;
            bytes = (64L * batch.Messages.Count) + entryBytes;
        }

        Interlocked.Add(ref _entryBytes, -entryBytes);
        return batch;
    }

    private Task WaitAsync() => _taken.Count > 0 ? Task.CompletedTask : _waiting.WaitAsync();

    private async Task PauseAsync()
    {
        try
        {
            await LongTimers.DelayAsync(options.TickInterval, time, _ending.Token);
        }
        catch (OperationCanceledException) when (_ending.IsCancellationRequested)
        {
            // The link stops, without a new connection.
        }
    }

    /// <summary>How a stream of messages ended.</summary>
    private enum StreamEnd
    {
        /// <summary>This side stopped the link.</summary>
        Stopped,

        /// <summary>
        /// The stream ended while there was nothing to send; the next one reaches a restarted member.
        /// </summary>
        Idle,

        /// <summary>The stream broke, and messages could not be sent.</summary>
        Broken,
    }
}
