using System.Runtime.CompilerServices;
using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Vigil.Seams;

namespace Vigil.Client;

/// <summary>Reads ranges of any size at one revision, on a link of any speed.</summary>
/// <remarks>
/// Pages grow while they arrive quickly. If a page times out although its server responds to a small read, the link is
/// slow. The next attempt then has a smaller page and twice the time.
/// </remarks>
/// <param name="createRequests">Creates a sender of requests that has the specified options.</param>
/// <param name="options">The client's options.</param>
/// <param name="time">The clock that measures the pages.</param>
/// <param name="backoff">The pause after a failed page.</param>
internal sealed class RangePages(
    Func<VigilClientOptions, Requests> createRequests, VigilClientOptions options, TimeProvider time, Backoff backoff)
{
    /// <summary>How often one page can fail while its server is reachable.</summary>
    private const int MaxFailures = 8;

    /// <summary>How often a snapshot is read in pages before it is read with one request.</summary>
    private const int MaxPagedAttempts = 2;

    /// <summary>The part of the time limit that a page should take at most.</summary>
    private const double PageShare = 0.25;

    /// <summary>Enumerates the pages of a range. Fails if no server responds in time.</summary>
    /// <param name="request">The range. It is sorted by key, and has no limit and no filter.</param>
    /// <param name="cancellationToken">Cancels the read.</param>
    /// <exception cref="RpcException">A read failed, or the revision of the first page is gone.</exception>
    public IAsyncEnumerable<RangeResponse> ReadAsync(RangeRequest request, CancellationToken cancellationToken) =>
        ReadAsync(new PagePlan(request), request.Key, waitsForServer: false, cancellationToken);

    /// <summary>Reads the current contents of a range. Starts again if the first revision is gone.</summary>
    /// <param name="request">The range, without options.</param>
    /// <param name="waitsForServer">Whether to wait for as long as no server can be reached.</param>
    /// <param name="cancellationToken">Cancels the read.</param>
    public async Task<RangeResponse> ReadSnapshotAsync(
        RangeRequest request, bool waitsForServer, CancellationToken cancellationToken)
    {
        for (var attempt = 1; ; attempt++)
        {
            // No compaction can overtake a single request.
            var plan = new PagePlan(request, isOnePage: attempt > MaxPagedAttempts);
            var snapshot = new RangeResponse();
            try
            {
                await foreach (var page in ReadAsync(plan, request.Key, waitsForServer, cancellationToken))
                {
                    snapshot.Header ??= page.Header;
                    snapshot.Kvs.Add(page.Kvs);
                }

                snapshot.Count = snapshot.Kvs.Count;
                return snapshot;
            }
            catch (RpcException e) when (
                attempt <= MaxPagedAttempts && (EtcdErrors.Compacted.Is(e) || EtcdErrors.FutureRev.Is(e)))
            {
                // The store was compacted or reset after the first page.
            }
        }
    }

    private static AsyncUnaryCall<RangeResponse> Send(Endpoint endpoint, RangeRequest range, CallOptions call) =>
        endpoint.Kv.RangeAsync(range, call);

    /// <summary>A restored store can have the same revision with other contents.</summary>
    private static void VerifySameStore(StoreMark first, RangeResponse page)
    {
        if (first.FindReset(page) is { } reset)
        {
            throw new RpcException(new Status(EtcdErrors.Compacted.Code, EtcdErrors.Compacted.Message, reset));
        }
    }

    private async IAsyncEnumerable<RangeResponse> ReadAsync(
        PagePlan plan,
        ByteString key,
        bool waitsForServer,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var (limit, failures) = (options.RequestTimeout, 0);
        StoreMark? first = null;
        while (!plan.IsComplete)
        {
            var (request, began) = (plan.Next(), time.GetTimestamp());
            request.Revision = request.Revision > 0 ? request.Revision : first?.Revision ?? request.Revision;
            first?.AskIn(request);
            RangeResponse response;
            try
            {
                response = await RequestsWith(limit).SendAsync(request, isRead: true, Send, cancellationToken);
            }
            catch (RpcException e) when (IsTooLarge(e) && plan.TryShrink())
            {
                continue;
            }
            catch (RpcException e) when (
                e.StatusCode == StatusCode.DeadlineExceeded || (waitsForServer && IsTemporary(e)))
            {
                if (e.StatusCode == StatusCode.DeadlineExceeded)
                {
                    plan.TryShrink();
                    limit = limit > TimeSpan.Zero ? LongTimers.Clamp(LongTimers.Clamp(limit) * 2) : limit;
                }

                await ReachServerAsync(key, limit, waitsForServer, cancellationToken);
                failures += Refusals.IsOverload(e) ? 0 : 1;
                if (failures == MaxFailures)
                {
                    throw new RpcException(new Status(
                        e.StatusCode,
                        $"The server responds, but {MaxFailures} attempts to read a part of the range failed:"
                        + $" {e.Status.Detail}. Check the network, and any proxy that limits responses.",
                        e));
                }

                await backoff.WaitAsync(Math.Max(1, failures), cancellationToken);
                continue;
            }

            VerifySameStore(first ??= StoreMark.Of(response.Header), response);
            failures = 0;
            var headroom = limit > TimeSpan.Zero ? PageShare * (limit / time.GetElapsedTime(began)) : double.MaxValue;
            if (plan.Take(response, headroom))
            {
                yield return response;
            }
        }
    }

    private static bool IsTooLarge(RpcException failure) =>
        failure.StatusCode == StatusCode.ResourceExhausted && !Refusals.IsOverload(failure);

    /// <remarks>If the only server is a learner, <see cref="ReachServerAsync"/> reports that.</remarks>
    private static bool IsTemporary(RpcException failure) =>
        Refusals.IsTransient(failure, servers: 2) || Refusals.IsOverload(failure);

    private Task<RangeResponse> ReachServerAsync(
        ByteString key, TimeSpan limit, bool waitsForServer, CancellationToken cancellationToken)
    {
        var probe = StoreMark.Probe(key);
        if (!waitsForServer)
        {
            return RequestsWith(limit).SendAsync(probe, isRead: true, Send, cancellationToken);
        }

        options.OnWatchRead?.Invoke(probe);
        return RequestsWith(limit).RepeatAsync(probe, Send, cancellationToken);
    }

    private Requests RequestsWith(TimeSpan limit) => createRequests(options with { RequestTimeout = limit });
}
