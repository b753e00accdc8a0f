using System.Diagnostics;
using Vigil.Sim.Engine;

namespace Vigil.Sim.RaceFinder;

/// <summary>The clocks of .NET in virtual time, as on the machine whose code reads them.</summary>
/// <remarks>
/// Time stands still while any step is enabled. Code that polls a clock until it changes would never end, so time
/// advances for all when a single step reads clocks too often, or with each reading if the plan says so.
/// </remarks>
/// <param name="scheduler">The scheduler of the execution.</param>
/// <param name="plan">The wall clock at its beginning, and whether code takes time.</param>
internal sealed class Clocks(Scheduler scheduler, ExecutionPlan plan)
{
    private const int TimeoutPolls = 10_000;

    /// <summary>How much time each further read adds.</summary>
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(1);

    /// <summary>The time between two readings of a clock, if code takes time.</summary>
    private static readonly TimeSpan Reading = TimeSpan.FromMicroseconds(2);

    /// <summary>
    /// The uptime at which an execution begins. It is not 0, because code may take a timestamp of 0 for an unset one.
    /// </summary>
    private static readonly TimeSpan Before = TimeSpan.FromSeconds(1000);

    /// <summary>The uptime at which a program starts after a power cut.</summary>
    private static readonly TimeSpan BootTime = TimeSpan.FromSeconds(10);

    private readonly long _frequency = Stopwatch.Frequency;
    private TimeSpan _shown;
    private int _step;
    private int _looks;

    /// <summary>The time at which the first and the current steady run began; null outside such runs.</summary>
    private (TimeSpan First, TimeSpan Current)? _runs;
    private TimeSpan _steadyLead;

    /// <summary>The clock of the machine whose step is running.</summary>
    public SimClock Mine =>
        scheduler.Current?.Process.Clock ?? throw new InvalidOperationException("A clock was read outside a step.");

    /// <summary>False in a scenario, whose sequential runs have no stalls. Time passes there only in a step.</summary>
    public bool AllowsStalls => _runs is null;

    /// <summary>The wall clock, in ticks since 1970.</summary>
    public long Wall()
    {
        var elapsed = Elapsed() - (_runs?.Current - _runs?.First ?? TimeSpan.Zero);
        var start = plan.Start + Mine.Offset ?? Mine.GetUtcNow() - Mine.Elapsed;
        return (start + elapsed - DateTimeOffset.UnixEpoch).Ticks;
    }

    /// <summary>Milliseconds since the machine was started.</summary>
    public long Milliseconds() => (long)Uptime().TotalMilliseconds;

    /// <summary>The time since the machine was started, in <see cref="Stopwatch"/> ticks.</summary>
    public long Timestamp() => (long)(Math.BigMul(Uptime().Ticks, _frequency) / TimeSpan.TicksPerSecond);

    /// <summary>Begins a run of a scenario. Each run starts at the same wall time, and code takes no time.</summary>
    public void BeginSteadyRun()
    {
        if (_runs is null)
        {
            // Monotonic clocks must not go back.
            _steadyLead = plan.ReadingTakesTime && _shown > Mine.Elapsed ? _shown - Mine.Elapsed : TimeSpan.Zero;
        }

        _runs = (_runs?.First ?? Mine.Elapsed, Mine.Elapsed);
    }

    /// <summary>Ends the runs of a scenario.</summary>
    public void EndSteadyRuns() => _runs = null;

    private TimeSpan Uptime() =>
        Elapsed() + (BootTime - ControlledThreads.Machines?.Current?.Machine.BootedAt ?? Before);

    private TimeSpan Elapsed()
    {
        if (ControlledThread.Current?.Check is not null)
        {
            return plan.ReadingTakesTime && _shown > Mine.Elapsed ? _shown : Mine.Elapsed;
        }

        (_looks, _step) = (_step == scheduler.Steps ? _looks + 1 : 0, scheduler.Steps);
        if (_runs is not null)
        {
            if (_looks > TimeoutPolls)
            {
                scheduler.StandStill(Tick);
            }

            return _shown = Mine.Elapsed + _steadyLead;
        }

        // The clocks may be ahead of the timers by less than a tick.
        _shown = (_shown > Mine.Elapsed ? _shown : Mine.Elapsed) + Reading;
        if (plan.ReadingTakesTime ? _shown - Mine.Elapsed >= Tick : _looks > TimeoutPolls)
        {
            scheduler.StandStill(Tick);
        }

        return plan.ReadingTakesTime ? _shown : Mine.Elapsed;
    }
}
