using System.Runtime.ExceptionServices;
using Grpc.Core;
using Vigil.Api;
using Vigil.Replica;
using Vigil.Seams;

namespace Vigil.Server;

/// <summary>etcd's <c>Watch</c> service. Thread-safe.</summary>
[BindServiceMethod(typeof(WireBinding), nameof(WireBinding.Bind))]
internal sealed class WatchService : Watch.WatchBase
{
    private readonly LocalMember _member;
    private readonly TimeProvider _time;
    private readonly IEntropy _entropy;
    private readonly CancellationToken _stopping;

    /// <summary>The number of open streams.</summary>
    private int _streams;

    /// <summary>Creates the service for <paramref name="member"/>.</summary>
    /// <param name="member">The member whose changes are delivered.</param>
    /// <param name="time">The clock for progress notifications.</param>
    /// <param name="entropy">Spreads the progress notifications over time.</param>
    /// <param name="stopping">
    /// Cancelled when the server stops: every stream then ends with <see cref="EtcdErrors.Stopped"/>.
    /// </param>
    public WatchService(LocalMember member, TimeProvider time, IEntropy entropy, CancellationToken stopping)
    {
        _member = member;
        _time = time;
        _entropy = entropy;
        _stopping = stopping;
    }

    /// <inheritdoc cref="MemberSeams.Watches"/>
    public IWatchObserver? Observer { get; init; }

    /// <inheritdoc/>
    public override async Task Watch(
        IAsyncStreamReader<WatchRequest> requestStream,
        IServerStreamWriter<Api.WatchResponse> responseStream,
        ServerCallContext context)
    {
        if (Interlocked.Increment(ref _streams) > _member.Limits.WatchStreamsMax)
        {
            Interlocked.Decrement(ref _streams);
            throw EtcdErrors.RequestTooManyRequests.ToException();
        }

        try
        {
            await ServeAsync(requestStream, responseStream, context);
        }
        finally
        {
            Interlocked.Decrement(ref _streams);
        }
    }

    private async Task ServeAsync(
        IAsyncStreamReader<WatchRequest> requestStream,
        IServerStreamWriter<Api.WatchResponse> responseStream,
        ServerCallContext context)
    {
        var leaderless = _member.LeaderlessFor(context);
        var memory = new ResponseMemory(_member.Memory, context) { MaxWait = Timeout.InfiniteTimeSpan };
        using var stream = _member.Store.OpenStream(_member.Limits.WatchesPerStreamMax, memory: memory);
        using var guard = new ReadGuard(_member.Auth, who: null, stream.ListRanges);
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(
            context.CancellationToken, _stopping, leaderless, guard.Revoked);
        var ticks = new ProgressTicks(stream, _member.Limits, _time, _entropy, Observer);
        var session = new WatchSession(stream, ticks, guard, _member, context, ending);
        await session.RunAsync(requestStream, new WatchSender(stream, memory, _member, responseStream, Observer));

        if (context.CancellationToken.IsCancellationRequested && !_stopping.IsCancellationRequested)
        {
            // The client has disconnected and does not need a status.
            return;
        }

        if ((guard.Failure ?? session.Failure) is { } failure)
        {
            ExceptionDispatchInfo.Throw(failure);
        }

        if (session.IsOverrun)
        {
            throw EtcdErrors.RequestTooManyRequests.ToException();
        }

        if (leaderless.IsCancellationRequested && !_stopping.IsCancellationRequested)
        {
            throw EtcdErrors.NoLeader.ToException();
        }

        // The session does not end when a client half-closes the stream, since it may still read. So it has ended for
        // one of these reasons.
        throw (_stopping.IsCancellationRequested ? EtcdErrors.Stopped : EtcdErrors.WatchCanceled).ToException();
    }
}
