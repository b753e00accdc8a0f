namespace Vigil.Server.Hosting.Http2;

/// <summary>
/// Detects clients that ping too often, since each ping wakes an otherwise idle server. Not thread-safe.
/// </summary>
/// <remarks>
/// As in gRPC for Go, which etcd uses, a ping only counts if it comes too early and nothing else was sent to the
/// client since the last one: clients also ping to measure the bandwidth of a connection that they read from.
/// </remarks>
/// <param name="time">The clock; only monotonic time matters.</param>
/// <param name="minPause">The minimum time between two pings; zero for none.</param>
internal sealed class PingRate(TimeProvider time, TimeSpan minPause)
{
    private const int MaxEarly = 2;

    /// <summary>The size of the answer to a ping: a frame with eight bytes.</summary>
    private const int AnswerBytes = FrameHeaders.Bytes + 8;

    private long? _last;
    private long _written;
    private int _early;

    /// <summary>Counts a ping.</summary>
    /// <param name="written">The number of bytes sent to the client so far.</param>
    /// <returns>False if the client has exceeded the limit.</returns>
    public bool TryPing(long written)
    {
        var isEarly = _last is { } last && time.GetElapsedTime(last) < minPause;
        var wasSilent = written - _written <= AnswerBytes;
        (_last, _written) = (time.GetTimestamp(), written);
        _early = !wasSilent ? 0 : isEarly ? _early + 1 : _early;
        return _early <= MaxEarly;
    }
}
