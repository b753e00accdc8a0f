using Vigil.Api;
using Vigil.Seams;

namespace Vigil.Client;

/// <summary>Represents a watch as an asynchronous sequence of responses.</summary>
/// <remarks>
/// The watch opens its stream when you enumerate it, and you can enumerate it only once. After a cancellation, the
/// enumeration throws an <see cref="OperationCanceledException"/> that carries the canceled token.
/// </remarks>
public sealed class WatchHandle : IAsyncEnumerable<WatchResponse>
{
    private readonly ConsumerFeed _feed;
    private readonly CallerStream<WatchResponse> _responses;
    private int _readers;

    internal WatchHandle(ConsumerFeed feed, CancellationToken cancellationToken)
    {
        _feed = feed;
        _responses = new CallerStream<WatchResponse>(feed.ReadAllAsync, cancellationToken);
    }

    /// <summary>Requests a progress notification, which the watch delivers as a response without events.</summary>
    /// <remarks>
    /// The notification arrives after all events up to its revision. That revision includes every write that completed
    /// before the call, unless <see cref="ClientWatchOptions.RequireLeader"/> is <see langword="false"/>. No
    /// notification arrives while the watch waits for a start revision in the future. You can call this method at any
    /// time, including concurrently with the enumeration. etcd before 3.4.25 and 3.5.8 can send the notification ahead
    /// of events. There, resume from the response's position, which doesn't advance, and not from its revision.
    /// </remarks>
    public Task RequestProgressAsync()
    {
        using (CallerContext.Leave())
        {
            _feed.RequestProgress();
            return Task.CompletedTask;
        }
    }

    /// <inheritdoc/>
    /// <exception cref="InvalidOperationException">The watch was already enumerated.</exception>
    public IAsyncEnumerator<WatchResponse> GetAsyncEnumerator(CancellationToken cancellationToken = default) =>
        Interlocked.Increment(ref _readers) == 1
            ? _responses.GetAsyncEnumerator(cancellationToken)
            : throw new InvalidOperationException(
                "A watch can be read only once, because it does not keep delivered events. To watch again, call"
                + " Watch or WatchAsync again, from the revision to continue from.");
}
