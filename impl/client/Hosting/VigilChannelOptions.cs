using Microsoft.Extensions.Logging;
using Vigil.Seams;

namespace Vigil.Client.Hosting;

/// <summary>Specifies the options of a client's network connections.</summary>
public sealed record VigilChannelOptions
{
    /// <summary>Gets the time limit for establishing a connection. The default is 2 seconds.</summary>
    /// <remarks>The value must be positive, or <see cref="Timeout.InfiniteTimeSpan"/> for no limit.</remarks>
    public TimeSpan DialTimeout { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>
    /// Gets how long a connection with active calls can be idle before the client pings the server. The default is 10
    /// seconds, and the minimum is 1 second.
    /// </summary>
    /// <remarks>etcd closes connections that send pings more often than every 5 seconds.</remarks>
    public TimeSpan KeepAliveTime { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Gets how long the client waits for the response to a ping before it closes the connection. The default is 6
    /// seconds, and the minimum is 1 second.
    /// </summary>
    public TimeSpan KeepAliveTimeout { get; init; } = TimeSpan.FromSeconds(6);

    /// <summary>
    /// Gets the maximum delay before the client reconnects to an unreachable server. The default is 500 milliseconds.
    /// </summary>
    /// <remarks>The value must be positive.</remarks>
    public TimeSpan ReconnectPauseMax { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// Gets the interval at which the client updates its endpoints from the cluster's member list. The default, zero,
    /// disables the updates.
    /// </summary>
    /// <remarks>
    /// Each update works like <see cref="VigilClient.SyncEndpointsAsync"/>. The value must not be negative. This option
    /// corresponds to etcd's <c>AutoSyncInterval</c>.
    /// </remarks>
    public TimeSpan SyncInterval { get; init; }

    /// <summary>Gets the TLS options for endpoints that have the scheme <c>https</c> or no scheme.</summary>
    /// <remarks>
    /// If the value is <see langword="null"/>, endpoints without a scheme are not encrypted. The client then verifies
    /// <c>https</c> endpoints against the certificate authorities (CAs) that the machine trusts, and presents no client
    /// certificate.
    /// </remarks>
    public VigilTlsOptions? Tls { get; init; }

    /// <summary>
    /// Gets the logger factory that receives gRPC's messages about connections and calls, or <see langword="null"/> for
    /// no logging.
    /// </summary>
    /// <remarks>Most messages have the level <c>Debug</c>. You own the factory. Dispose it after the client.</remarks>
    public ILoggerFactory? LoggerFactory { get; init; }

    /// <summary>
    /// Gets the maximum size of a request in bytes, or <see langword="null"/> for no client-side limit.
    /// </summary>
    /// <remarks>
    /// A larger request fails before it is sent. The value must be positive. The server's own limit also applies, which
    /// is 1.5 MiB by default in etcd.
    /// </remarks>
    public int? RequestBytesMax { get; init; }

    /// <summary>Gets the maximum size of a response in bytes, or <see langword="null"/> for no limit.</summary>
    /// <remarks>A call fails if its response is larger. The value must be positive.</remarks>
    public int? ResponseBytesMax { get; init; }

    /// <summary>
    /// Validates the options, and limits durations to what timers support, which is as good as infinite.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">An option is out of range; the exception names it.</exception>
    internal VigilChannelOptions Check()
    {
        if (DialTimeout != Timeout.InfiniteTimeSpan)
        {
            ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(DialTimeout, TimeSpan.Zero);
        }

        ArgumentOutOfRangeException.ThrowIfLessThan(KeepAliveTime, TimeSpan.FromSeconds(1));
        ArgumentOutOfRangeException.ThrowIfLessThan(KeepAliveTimeout, TimeSpan.FromSeconds(1));
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(ReconnectPauseMax, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfLessThan(SyncInterval, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfLessThan(RequestBytesMax ?? 1, 1, nameof(RequestBytesMax));
        ArgumentOutOfRangeException.ThrowIfLessThan(ResponseBytesMax ?? 1, 1, nameof(ResponseBytesMax));
        return this with
        {
            DialTimeout = LongTimers.Clamp(DialTimeout),
            KeepAliveTime = LongTimers.Clamp(KeepAliveTime),
            KeepAliveTimeout = LongTimers.Clamp(KeepAliveTimeout),
            ReconnectPauseMax = LongTimers.Clamp(ReconnectPauseMax),
        };
    }
}
