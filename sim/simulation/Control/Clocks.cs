using Vigil.Sim.Engine.Scheduling;

namespace Vigil.Sim.Control;

/// <summary>The clocks of .NET in virtual time, as on the machine whose code reads them.</summary>
/// <remarks>
/// Time stands still while any step is enabled. Code that polls a clock until it changes would never end, so time
/// advances for all when a single step reads clocks too often.
/// </remarks>
internal sealed class Clocks(Scheduler scheduler)
{
    private const int PatienceLooks = 10_000;

    /// <summary>How much time each further read adds.</summary>
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(1);

    /// <summary>
    /// The uptime at which an execution begins. It is not 0, because code may take a timestamp of 0 for an unset one.
    /// </summary>
    private static readonly TimeSpan Before = TimeSpan.FromSeconds(1000);

    private int _step;
    private int _looks;

    /// <summary>The clock of the machine whose step is running.</summary>
    public SimClock Mine =>
        scheduler.Current?.Process.Clock ?? throw new InvalidOperationException("Only a step looks at clocks.");

    /// <summary>The wall clock, in ticks since 1970.</summary>
    public long Wall()
    {
        Look();
        return (Mine.GetUtcNow() - DateTimeOffset.UnixEpoch).Ticks;
    }

    /// <summary>Milliseconds since the machine was started.</summary>
    public long Milliseconds() => (long)Elapsed().TotalMilliseconds;

    /// <summary>Nanoseconds since the machine was started.</summary>
    public long Nanoseconds() => Elapsed().Ticks * TimeSpan.NanosecondsPerTick;

    private TimeSpan Elapsed()
    {
        Look();
        return Before + Mine.Elapsed;
    }

    private void Look()
    {
        _looks = _step == scheduler.Steps ? _looks + 1 : 0;
        _step = scheduler.Steps;
        if (_looks > PatienceLooks)
        {
            scheduler.StandStill(Tick);
        }
    }
}
