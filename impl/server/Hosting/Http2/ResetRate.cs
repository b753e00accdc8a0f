namespace Vigil.Server.Hosting.Http2;

/// <summary>
/// Detects clients that reset streams excessively ("rapid reset"): each reset costs the client two small frames and
/// the server the start of a call. Not thread-safe.
/// </summary>
/// <remarks>
/// Only young streams count: those opened in the current window or the one before. Cancelling a thousand watches or a
/// thousand calls that timed out after seconds is legitimate. Stream ids increase, so the highest id of an earlier
/// window tells which streams are young, without keeping a record for each.
/// </remarks>
internal sealed class ResetRate(TimeProvider time)
{
    /// <summary>The maximum number of resets of young streams in a window.</summary>
    public const int MaxResets = 1000;

    /// <summary>The reason for disconnecting a client that exceeds it, in ASCII.</summary>
    public const string Refusal = "vigil: too many streams were reset right after they were opened";

    private static readonly TimeSpan Window = TimeSpan.FromSeconds(1);

    private long _windowBegan = time.GetTimestamp();
    private int _resets;

    /// <summary>The highest stream when the previous window began; streams up to it are not young.</summary>
    private int _highestBefore;

    /// <summary>The highest stream when the current window began.</summary>
    private int _highestThen;

    /// <summary>The highest stream that was opened; 0 for none.</summary>
    public int Highest { get; private set; }

    /// <summary>Notes that a stream has sent headers, its first or its last.</summary>
    public void Open(int stream)
    {
        Turn();
        Highest = Math.Max(Highest, stream);
    }

    /// <summary>Counts the reset of a stream by the client.</summary>
    /// <returns>False if the client has exceeded the limit.</returns>
    public bool TryReset(int stream)
    {
        Turn();
        return stream <= _highestBefore || ++_resets <= MaxResets;
    }

    /// <summary>Counts resets by the server that the client provoked.</summary>
    /// <returns>As <see cref="TryReset"/>.</returns>
    public bool TryProvoke(int count)
    {
        Turn();
        _resets = (int)Math.Min(int.MaxValue / 2, (long)_resets + count);
        return _resets <= MaxResets;
    }

    private void Turn()
    {
        var now = time.GetTimestamp();
        var elapsed = time.GetElapsedTime(_windowBegan, now);
        if (elapsed < Window)
        {
            return;
        }

        _highestBefore = elapsed < 2 * Window ? _highestThen : Highest;
        _highestThen = Highest;
        _resets = 0;
        _windowBegan = now;
    }
}
