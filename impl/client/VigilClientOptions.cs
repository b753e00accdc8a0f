using Grpc.Core;

namespace Vigil.Client;

/// <summary>Time-outs, retries and limits of a <see cref="VigilClient"/>.</summary>
public sealed record VigilClientOptions
{
    /// <summary>
    /// The time limit for a request, including all its attempts, and for opening a watch's stream. Above zero, or
    /// <see cref="Timeout.InfiniteTimeSpan"/> for no limit.
    /// </summary>
    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Whether calls and streams are spread over all servers in turn, as etcd's clients do, instead of using one
    /// server until it fails. A server that failed is skipped for <see cref="BackoffMax"/>, unless all of them
    /// failed. Consecutive serializable reads may then go back in time.
    /// </summary>
    public bool RoundRobin { get; init; }

    /// <summary>The maximum number of attempts for a request that is safe to retry. At least 1.</summary>
    public int AttemptsMax { get; init; } = 5;

    /// <summary>
    /// The longest pause after the first failure; it doubles with each consecutive failure. Above zero.
    /// </summary>
    public TimeSpan BackoffMin { get; init; } = TimeSpan.FromMilliseconds(50);

    /// <summary>The upper limit of the pause between attempts. At least <see cref="BackoffMin"/>.</summary>
    public TimeSpan BackoffMax { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>The maximum total size of a response that arrives in fragments, in bytes. At least 1.</summary>
    public int FragmentedBytesMax { get; init; } = 256 * 1024 * 1024;

    /// <summary>
    /// The user to log in as, before the first call and whenever the server no longer accepts the token; null to not
    /// log in. Ignored while authentication is disabled on the server.
    /// </summary>
    public string? User { get; init; }

    /// <summary>The user's password. Over <c>http</c> it is sent in clear text.</summary>
    public string Password { get; init; } = "";

    /// <summary>
    /// Whether a server without a leader fails requests and watches at once, instead of leaving them waiting: etcd's
    /// metadata <c>hasleader</c>. With several servers, the client then tries the next one. The watches of caches and
    /// recipes always require a leader.
    /// </summary>
    public bool RequireLeader { get; init; }

    /// <summary>
    /// Whether a watch may share the server watch of another one whose range covers its own. Each keeps its own start
    /// revision, filters and pace. Consumers then receive the same event objects: don't modify them.
    /// </summary>
    public bool MergeWatches { get; init; }

    /// <summary>
    /// The maximum number of events buffered for one consumer of a shared watch; a single response may exceed it. A
    /// consumer that falls further behind continues on a server watch of its own. At least 1.
    /// </summary>
    public int SharedEventsMax { get; init; } = 4096;

    /// <summary>The same limit in bytes; see <see cref="SharedEventsMax"/>.</summary>
    public long SharedBytesMax { get; init; } = 4 * 1024 * 1024;

    /// <exception cref="ArgumentOutOfRangeException">An option is out of range; the exception names it.</exception>
    internal void Check()
    {
        if (RequestTimeout != Timeout.InfiniteTimeSpan)
        {
            ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(RequestTimeout, TimeSpan.Zero);
        }

        ArgumentOutOfRangeException.ThrowIfLessThan(AttemptsMax, 1);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(BackoffMin, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfLessThan(BackoffMax, BackoffMin);
        ArgumentOutOfRangeException.ThrowIfLessThan(FragmentedBytesMax, 1);
        ArgumentOutOfRangeException.ThrowIfLessThan(SharedEventsMax, 1);
        ArgumentOutOfRangeException.ThrowIfLessThan(SharedBytesMax, 1);
    }

    /// <summary>Tells the simulation of a watch's read, to which <see cref="AttemptsMax"/> does not apply.</summary>
    internal Action<Api.RangeRequest>? OnWatchRead { get; init; }

    /// <summary>The metadata of every call; null for none.</summary>
    internal Metadata? Headers => RequireLeader ? LeaderRequired : null;

    /// <summary>The metadata of a call that requires a leader.</summary>
    internal static Metadata LeaderRequired { get; } = new() { { "hasleader", "true" } };
}
