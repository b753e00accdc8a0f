namespace Vigil.Tests.Impl.Node;

/// <summary>A clock that a test advances by hand; it has no timers.</summary>
internal sealed class ManualTime : TimeProvider
{
    private long _ticks;

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override long GetTimestamp() => _ticks;

    public override DateTimeOffset GetUtcNow() => DateTimeOffset.UnixEpoch.AddTicks(_ticks);

    public void Pass(int seconds) => Pass(TimeSpan.FromSeconds(seconds));

    public void Pass(TimeSpan time) => _ticks += time.Ticks;
}
