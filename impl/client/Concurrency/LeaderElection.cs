using System.Runtime.CompilerServices;
using Google.Protobuf;
using Vigil.Api;
using Vigil.Seams;

namespace Vigil.Client.Concurrency;

/// <summary>
/// Represents an election that has one leader at a time. The leader can publish a value to all observers.
/// </summary>
/// <remarks>
/// Callers of etcd's <c>Election</c> service and of the <c>Election</c> in etcd's clients take part in the same
/// election as callers of this class. This class is thread-safe.
/// </remarks>
/// <param name="session">The session that holds the leadership. The leader resigns when the session ends.</param>
/// <param name="name">
/// The name of the election, which can contain any bytes. All candidates must use the same name. The candidates' keys
/// begin with the name and a slash.
/// </param>
public sealed class LeaderElection(Session session, ByteString name)
{
    private readonly Rivals _candidates = new(Keys.Below(name));
    private readonly Claims _claims = new(session, Keys.Below(name), new Rivals(Keys.Below(name)), places: 1);

    /// <summary>Initializes a new instance of the <see cref="LeaderElection"/> class with a string name.</summary>
    /// <param name="session">The session that holds the leadership. The leader resigns when the session ends.</param>
    /// <param name="name">The name of the election, which is encoded as UTF-8.</param>
    public LeaderElection(Session session, string name)
        : this(session, StrictUtf8.Encode(name))
    {
    }

    /// <summary>Enters the election as a candidate, and waits until this candidate is elected.</summary>
    /// <param name="value">The value to publish as the leader, such as an address.</param>
    /// <param name="cancellationToken">A token that cancels the wait and withdraws the candidacy.</param>
    /// <returns>The leadership. Dispose it to resign.</returns>
    /// <exception cref="SessionLostException">The session ended before the candidate was elected.</exception>
    /// <exception cref="Grpc.Core.RpcException">The server rejected the request.</exception>
    public Task<Leadership> CampaignAsync(string value, CancellationToken cancellationToken) =>
        CampaignAsync(StrictUtf8.Encode(value), cancellationToken);

    /// <inheritdoc cref="CampaignAsync(string, CancellationToken)"/>
    public Task<Leadership> CampaignAsync(ByteString value, CancellationToken cancellationToken) =>
        _claims.OwnAsync(value, (key, fence) => new Leadership(session, key, fence), cancellationToken);

    /// <summary>
    /// Gets the key-value pair of the current leader, which holds the value that the leader published.
    /// </summary>
    /// <returns>The leader's key-value pair, or <see langword="null"/> if there is no leader.</returns>
    /// <exception cref="SessionLostException">The session has ended.</exception>
    public Task<KeyValue?> LeaderAsync(CancellationToken cancellationToken) =>
        session.WhileOpenAsync(async token => (await OldestAsync(token)).Claims.FirstOrDefault(), cancellationToken);

    /// <summary>
    /// Observes the values that leaders publish, in order, beginning with the value of the current leader.
    /// </summary>
    /// <remarks>
    /// The sequence includes every value that a leader publishes while that leader is being observed, unless history is
    /// compacted in the meantime. It can miss a leader that resigns immediately.
    /// </remarks>
    /// <param name="cancellationToken">
    /// A token that stops the observation. The enumeration then throws an <see cref="OperationCanceledException"/>.
    /// </param>
    /// <returns>An endless sequence of the leaders' key-value pairs.</returns>
    /// <exception cref="SessionLostException">
    /// The session has ended, and no member with a leader has been reachable for at least 10 seconds.
    /// </exception>
    public IAsyncEnumerable<KeyValue> ObserveAsync(CancellationToken cancellationToken) =>
        new CallerStream<KeyValue>(FollowWhileReachableAsync, cancellationToken);

    private Task<(List<KeyValue> Claims, ResponseHeader Header)> OldestAsync(CancellationToken cancellationToken) =>
        _candidates.FindAsync(
            count: 1, newestFirst: false, oldest => session.Client.RetryForever.GetAsync(oldest, cancellationToken));

    /// <summary>An observation holds nothing, so it outlives its session for as long as it receives changes.</summary>
    private async IAsyncEnumerable<KeyValue> FollowWhileReachableAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var outage = new WatchOutage(session.Client.Time);
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var monitoring = CancelWhenUnreachableAsync(outage, ending);
        await using var leaders = FollowAllAsync(outage, ending.Token).GetAsyncEnumerator(ending.Token);
        try
        {
            while (await MoveNextAsync())
            {
                yield return leaders.Current;
            }
        }
        finally
        {
            ending.Cancel();
            await monitoring;
        }

        async ValueTask<bool> MoveNextAsync()
        {
            try
            {
                return await leaders.MoveNextAsync();
            }
            catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
            {
                throw session.LostBy(outage.Failure);
            }
        }
    }

    private async Task CancelWhenUnreachableAsync(WatchOutage outage, CancellationTokenSource ending)
    {
        try
        {
            while (!session.IsLost || outage.Failure is null)
            {
                await LongTimers.DelayAsync(WatchOutage.Tolerance / 2, session.Client.Time, ending.Token);
            }

            ending.Cancel();
        }
        catch (OperationCanceledException) when (ending.IsCancellationRequested)
        {
            // The observation has ended first.
        }
    }

    private async IAsyncEnumerable<KeyValue> FollowAllAsync(
        WatchOutage outage, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        KeyValue? last = null;
        while (true)
        {
            outage.Interrupted(cause: null);
            var oldest = await OldestAsync(cancellationToken);
            outage.Connected();
            if (oldest.Claims is not [var leader, ..])
            {
                var candidates = ClientWatchOptions.For(_candidates.Range) with { Health = outage };
                await Keys.ChangeAsync(session, candidates, oldest.Header, cancellationToken);
                continue;
            }

            // After a compaction, the leader may still have the value that was reported last.
            if (!leader.Equals(last))
            {
                yield return last = leader;
            }

            await foreach (var said in FollowAsync(leader.Key, oldest.Header, outage, cancellationToken))
            {
                yield return last = said;
            }
        }
    }

    /// <summary>Yields the values of one leader until its leadership ends.</summary>
    private async IAsyncEnumerable<KeyValue> FollowAsync(
        ByteString key,
        ResponseHeader read,
        WatchOutage outage,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var options = Keys.After(read, new ClientWatchOptions { Key = key, Resync = true, Health = outage });
        await foreach (var response in session.Client.WatchAsync(options, cancellationToken))
        {
            if (response.Snapshot is not null)
            {
                // Part of the history was compacted, so look up the current leader again.
                yield break;
            }

            foreach (var change in response.Events)
            {
                if (change.Type == Event.Types.EventType.Delete)
                {
                    yield break;
                }

                yield return change.Kv;
            }
        }
    }
}
