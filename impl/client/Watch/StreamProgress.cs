using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Vigil.Seams;

namespace Vigil.Client;

/// <summary>Advances the watches of a stream to the revision of its member: periodically, and on request.</summary>
/// <remarks>
/// <para>
/// Each round reads the member's revision. A watch that has reached it needs no response from the server. For the other
/// watches, progress is requested until a response reaches that revision, because etcd ignores a request while any
/// watch of the stream catches up. Since 3.5.22, it also ignores a request until it has reached the start revision of
/// every watch.
/// </para>
/// <para>The synchronous members require <see cref="WatchStreamPool.Gate"/>, except for <see cref="Request"/>.</para>
/// </remarks>
internal sealed class StreamProgress(MultiplexedStream stream, WatchStreamPool streams)
{
    /// <summary>etcd lets watches catch up every 100 ms.</summary>
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(125);
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(1);

    /// <summary>The requests that wait for the next read; null while no read is in progress.</summary>
    private List<(WatchOnStream Watch, ProgressRequest Request)>? _waiting;

    /// <summary>Whether the member never sends progress ahead of events; null until that is known.</summary>
    private bool? _isOrdered;

    /// <summary>The revision that the last periodic check has read, until all watches have reached it.</summary>
    private long _target;
    private bool _isRepeating;
    private long _sent;

    /// <summary>A lower bound for the number of requests that the server has responded to or ignored.</summary>
    private long _settled;

    /// <summary>Whether events have arrived since the last read began.</summary>
    public bool HasEvents { get; set; }

    /// <summary>Makes a confirmed watch get a response that answers a request.</summary>
    public void Request(WatchOnStream watch, ProgressRequest request)
    {
        lock (streams.Gate)
        {
            if (_waiting is null)
            {
                _waiting = [];
                stream.Run(AnswerAsync);
            }

            _waiting.Add((watch, request));
        }
    }

    /// <summary>Checks the member and advances the watches periodically.</summary>
    public async Task CheckAsync(CancellationToken closed)
    {
        while (true)
        {
            await LongTimers.DelayAsync(streams.Options.WatchCheckInterval, streams.Time, closed);
            var present = await ReadRevisionAsync(watch: null, stream.RequiresLeader, closed);
            await LearnOrderAsync(closed);
            lock (streams.Gate)
            {
                // Responses to a stream that nobody reads would pile up on the server.
                if (present is not null && _isOrdered is true && stream.Readers > 0)
                {
                    AdvanceAll(present);
                }
            }
        }
    }

    /// <summary>Reads the member's revision.</summary>
    /// <param name="watch">The watch whose key to read; null for the newest watch.</param>
    /// <param name="isLinearizable">Whether the read also checks that the member is up to date.</param>
    /// <param name="cancellationToken">Cancels the read.</param>
    /// <returns>Null if the read shows nothing about the member.</returns>
    /// <exception cref="RpcException">The member has failed.</exception>
    public async Task<ResponseHeader?> ReadRevisionAsync(
        WatchOnStream? watch, bool isLinearizable, CancellationToken cancellationToken)
    {
        ByteString key;
        lock (streams.Gate)
        {
            key = (watch ?? stream.ListWatches().LastOrDefault())?.Key
                ?? throw new OperationCanceledException("The stream has no watches.");
            HasEvents = false;
        }

        try
        {
            var present = await streams.ProbeAsync(stream.Endpoint, key, isLinearizable, cancellationToken);
            lock (streams.Gate)
            {
                stream.MemberRevision = Math.Max(stream.MemberRevision, present?.Revision ?? 0);
            }

            return present;
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.DeadlineExceeded && IsDelivering())
        {
            // On a slow link, the response waits behind the events.
            return null;
        }
    }

    public void OnCreating(WatchOnStream watch) => watch.EarlierRequests = _sent;

    public void OnCreated(WatchOnStream watch, long revision) =>
        watch.CreatedRevision = watch.EarlierRequests > _settled ? revision : 0;

    /// <summary>Passes the response to a progress request to the watches for which it holds.</summary>
    /// <remarks>
    /// etcd's confirmation of a new watch can overtake the response to an earlier request, which says nothing about
    /// that watch. Such a response is not above the revision of the confirmation.
    /// </remarks>
    public void OnResponse(ResponseHeader header)
    {
        var watches = stream.ListWatches().FindAll(static watch => watch.Id is not null);
        _settled = 1 + watches.Where(watch => header.Revision > watch.CreatedRevision)
            .Select(static watch => watch.EarlierRequests).Append(_settled).Max();
        var isStillOwed = false;
        foreach (var watch in watches)
        {
            if (_settled <= watch.EarlierRequests)
            {
                isStillOwed |= watch.OwedRevision > 0 || watch.Reached < _target;
            }
            else if (watch.OwedRevision > 0 || _isOrdered is true)
            {
                Advance(watch, header);
            }
        }

        if (isStillOwed)
        {
            Send();
        }
    }

    /// <summary>Whether a watch starts after the member's next revision.</summary>
    public bool IsInFuture(WatchOnStream watch) => watch.Request.StartRevision > stream.MemberRevision + 1;

    /// <summary>Requests progress again if a consumer still waits for it.</summary>
    public void RepeatIfOwed()
    {
        if (stream.ListWatches().Exists(static watch => watch.OwedRevision > 0))
        {
            Send();
        }
    }

    /// <summary>Asks whether the member orders its progress, unless that is known.</summary>
    private async Task LearnOrderAsync(CancellationToken closed)
    {
        lock (streams.Gate)
        {
            if (_isOrdered is not null)
            {
                return;
            }
        }

        var isOrdered = await streams.OrdersProgressAsync(stream.Endpoint, closed);
        lock (streams.Gate)
        {
            _isOrdered ??= isOrdered;
        }
    }

    private async Task AnswerAsync(CancellationToken closed)
    {
        while (TakeWaiting() is ({ Count: > 0 } requests, var isLinearizable))
        {
            var present = await ReadRevisionAsync(requests[^1].Watch, isLinearizable, closed);
            for (var failures = 1; present is null; failures = streams.CountFailure(failures))
            {
                await streams.PauseAsync(failures, closed);
                present = await ReadRevisionAsync(watch: null, isLinearizable, closed);
            }

            if (present.Epoch == 0)
            {
                await LearnOrderAsync(closed);
            }

            lock (streams.Gate)
            {
                Answer(requests, present);
            }
        }
    }

    /// <remarks>
    /// A member that lags behind a consumer has caught up once it has served a linearizable read. Otherwise, a watch
    /// that doesn't require a leader must get its progress without one.
    /// </remarks>
    private (List<(WatchOnStream Watch, ProgressRequest Request)>? Requests, bool IsLinearizable) TakeWaiting()
    {
        lock (streams.Gate)
        {
            var taken = _waiting;
            _waiting = taken is { Count: > 0 } ? [] : null;
            var mayLag = taken?.Exists(
                one => Math.Max(one.Watch.Reached, one.Request.MinRevision) > stream.MemberRevision);
            return (taken, stream.RequiresLeader || mayLag is true);
        }
    }

    private void Answer(List<(WatchOnStream Watch, ProgressRequest Request)> requests, ResponseHeader present)
    {
        requests.ForEach(one => one.Request.Bound(present.Revision));
        var isOwed = false;
        foreach (var (watch, _) in requests)
        {
            if (watch.End == WatchOnStreamEnd.None && !IsInFuture(watch))
            {
                watch.OwedRevision = present.Revision;
                isOwed |= !TryAdvance(watch, present);
            }
        }

        if (isOwed)
        {
            SendUntilAnswered();
        }
    }

    private void AdvanceAll(ResponseHeader present)
    {
        _target = 0;
        foreach (var watch in stream.ListWatches().Where(static watch => watch.IsConfirmed))
        {
            watch.QuietChecks = Math.Min(watch.QuietChecks + 1, 2);
            if (!TryAdvance(watch, present) && watch.Reached < present.Revision)
            {
                _target = present.Revision;
            }
        }

        if (_target > 0)
        {
            SendUntilAnswered();
        }
    }

    private bool TryAdvance(WatchOnStream watch, ResponseHeader present)
    {
        var hasReached = watch.Reached == present.Revision;
        if (hasReached)
        {
            Advance(watch, present);
        }

        return hasReached;
    }

    /// <summary>Reports progress. Only a response to the consumer's request has the ID of all watches.</summary>
    private void Advance(WatchOnStream watch, ResponseHeader header)
    {
        // A watch that was alone while it was slow, or while its start was in the future, shares a stream again.
        var canShare = watch is { QuietChecks: 2, IsAwaited: true } && !streams.IsShared(stream);
        var id = watch.OwedRevision > 0 ? MultiplexedStream.AllWatches : watch.Id ?? 0;
        watch.OwedRevision = header.Revision >= watch.OwedRevision ? 0 : watch.OwedRevision;
        var mayOvertake = header.Epoch == 0 && _isOrdered is not true;
        stream.Offer(watch, new WatchResponse { Header = header, WatchId = id, MayOvertakeEvents = mayOvertake });
        if (canShare)
        {
            stream.Remove(watch, WatchOnStreamEnd.Moved);
        }
    }

    private void SendUntilAnswered()
    {
        Send();
        if (!_isRepeating && streams.Options.WatchCheckInterval != Timeout.InfiniteTimeSpan)
        {
            _isRepeating = true;
            stream.Run(RepeatAsync);
        }
    }

    private void Send()
    {
        // No server reports progress on a stream that has such a watch.
        stream.ListWatches().FindAll(watch => watch.Id is not null && IsInFuture(watch))
            .ForEach(watch => stream.Remove(watch, WatchOnStreamEnd.Separated));
        _sent++;
        stream.Write(new WatchRequest { ProgressRequest = new WatchProgressRequest() });
    }

    private async Task RepeatAsync(CancellationToken closed)
    {
        var pause = FirstPause;
        do
        {
            await LongTimers.DelayAsync(pause, streams.Time, closed);
            pause = pause < LongestPause ? pause * 2 : pause;
        }
        while (TryRepeat(includesUnrequested: pause < LongestPause));
    }

    /// <param name="includesUnrequested">False leaves the watches that have not asked to the next check.</param>
    /// <returns>False if no watch needs a response.</returns>
    private bool TryRepeat(bool includesUnrequested)
    {
        lock (streams.Gate)
        {
            var watches = stream.ListWatches();
            _isRepeating = watches.Exists(watch =>
                watch.OwedRevision > 0 || (includesUnrequested && watch.IsConfirmed && watch.Reached < _target));
            if (_isRepeating && stream.Readers > 0)
            {
                // A watch from the current revision gets the same events, and doesn't keep etcd from responding.
                var next = stream.MemberRevision + 1;
                watches.FindAll(watch => watch.Id is not null && watch.Request.StartRevision == next)
                    .ForEach(watch => stream.Recreate(watch, startRevision: 0));
                Send();
            }

            return _isRepeating;
        }
    }

    private bool IsDelivering()
    {
        lock (streams.Gate)
        {
            return HasEvents;
        }
    }
}
