using System.Text;
using Grpc.Core;

namespace Vigil.Client;

/// <summary>Specifies the timeouts, retry settings and limits of a <see cref="VigilClient"/>.</summary>
public sealed record VigilClientOptions
{
    /// <summary>Gets the time limit for a request, including all its attempts. The default is 5 seconds.</summary>
    /// <remarks>
    /// The limit also applies to the creation of a watch, and to each page of a snapshot or a scan. If a page times out
    /// although its server is reachable, the limit doubles for that range. The value must be positive, or
    /// <see cref="Timeout.InfiniteTimeSpan"/> for no limit.
    /// </remarks>
    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Gets a value that indicates whether the client sends calls and streams to all servers in turn, as etcd's clients
    /// do. By default, the client uses one server until that server fails.
    /// </summary>
    /// <remarks>
    /// The client skips a failed server for <see cref="BackoffMax"/>, unless all servers have failed. With this option,
    /// a serializable read can return older data than the previous read did.
    /// </remarks>
    public bool RoundRobin { get; init; }

    /// <summary>
    /// Gets the maximum number of attempts for a request that is safe to retry. The minimum is 1. The default is
    /// <see cref="int.MaxValue"/>, so that only <see cref="RequestTimeout"/> limits the attempts.
    /// </summary>
    /// <remarks>
    /// With the default, a retry delay is at most a twentieth of the timeout, so a request outlasts the restart of a
    /// server. If the token has expired, the client logs in again and repeats the request without using an attempt.
    /// </remarks>
    public int AttemptsMax { get; init; } = int.MaxValue;

    /// <summary>Gets the maximum retry delay after the first failure. The default is 50 milliseconds.</summary>
    /// <remarks>
    /// The maximum doubles with each consecutive failure. The actual delay is a random value between half the maximum
    /// and the maximum. A transaction that only had a conflict can wait less. The value must be positive.
    /// </remarks>
    public TimeSpan BackoffMin { get; init; } = TimeSpan.FromMilliseconds(50);

    /// <summary>Gets the upper limit of the retry delay. The default is 3 seconds.</summary>
    /// <remarks>The value must be at least <see cref="BackoffMin"/>.</remarks>
    public TimeSpan BackoffMax { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>
    /// Gets the maximum size, in bytes, of the events of one revision that arrive in fragments. The default is
    /// <see cref="int.MaxValue"/>, and the minimum is 1.
    /// </summary>
    /// <remarks>A watch delivers each revision whole, so it fails if a revision is larger.</remarks>
    public int FragmentedBytesMax { get; init; } = int.MaxValue;

    /// <summary>
    /// Gets the name of the user to log in as. If the value is <see langword="null"/>, the client does not log in.
    /// </summary>
    /// <remarks>
    /// The client logs in before its first call, and again whenever the server stops accepting its token. The user name
    /// is ignored while authentication is disabled on the server.
    /// </remarks>
    public string? User { get; init; }

    /// <summary>Gets the user's password.</summary>
    /// <remarks>
    /// Over <c>http</c>, the password is sent in plain text. <see cref="ToString"/> doesn't show the password.
    /// </remarks>
    public string Password { get; init; } = "";

    /// <summary>
    /// Gets a value that indicates whether a server without a leader fails requests immediately instead of letting them
    /// wait.
    /// </summary>
    /// <remarks>
    /// If the client has several endpoints, it then tries the next one. For watches, see
    /// <see cref="ClientWatchOptions.RequireLeader"/>. This option corresponds to etcd's <c>hasleader</c> metadata.
    /// </remarks>
    public bool RequireLeader { get; init; }

    /// <summary>Gets a value that indicates whether watches can share one watch on the server.</summary>
    /// <remarks>
    /// A watch can share the server-side watch of another watch whose range covers its own range. Each watch keeps its
    /// own start revision and filters, and is consumed at its own pace. Consumers of a shared watch receive the same
    /// event objects, so don't modify the events.
    /// </remarks>
    public bool MergeWatches { get; init; }

    /// <summary>
    /// Gets the maximum number of events that the client buffers for one consumer of a shared stream or watch. The
    /// default is 4,096, and the minimum is 1.
    /// </summary>
    /// <remarks>
    /// A single response can exceed the limit. A consumer that falls further behind continues on its own stream.
    /// </remarks>
    public int SharedEventsMax { get; init; } = 4096;

    /// <summary>
    /// Gets the maximum number of bytes that the client buffers for one consumer of a shared stream or watch. The
    /// default is 4 MiB, and the minimum is 1.
    /// </summary>
    /// <remarks>The limit works in the same way as <see cref="SharedEventsMax"/>.</remarks>
    public long SharedBytesMax { get; init; } = 4 * 1024 * 1024;

    /// <summary>Returns the options as text, without the password.</summary>
    public override string ToString()
    {
        var text = new StringBuilder($"{nameof(VigilClientOptions)} {{ ");
        (this with { Password = string.IsNullOrEmpty(Password) ? "" : "***" }).PrintMembers(text);
        return text.Append(" }").ToString();
    }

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
        StrictUtf8.Checked($"{User}:{Password}");
    }

    /// <summary>Tells the simulation of a watch's read, to which <see cref="AttemptsMax"/> does not apply.</summary>
    internal Action<Api.RangeRequest>? OnWatchRead { get; init; }

    /// <summary>
    /// The time after which the client reads the start revision of a watch that is not being enumerated; null to
    /// read the revision only before a later call.
    /// </summary>
    internal TimeSpan? WatchStartDelay { get; init; }

    /// <summary>
    /// The time between the checks of a watch stream. With <see cref="Timeout.InfiniteTimeSpan"/>, a stream has no
    /// timers, so it also doesn't repeat progress requests.
    /// </summary>
    internal TimeSpan WatchCheckInterval { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The metadata of every call; null for none.</summary>
    internal Metadata? Headers => RequireLeader ? LeaderRequired : null;

    /// <summary>The metadata of a call that requires a leader.</summary>
    internal static Metadata LeaderRequired { get; } = new() { { "hasleader", "true" } };
}
