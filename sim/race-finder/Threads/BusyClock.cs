using Vigil.Sim.Engine;

namespace Vigil.Sim.RaceFinder;

/// <summary>Advances virtual time while work is ready, because a busy loop may be waiting for a timer.</summary>
/// <param name="scheduler">The scheduler of the execution.</param>
/// <param name="onJump">Called when the clock has advanced further than the steps would take in reality.</param>
internal sealed class BusyClock(Scheduler scheduler, Action<TimeSpan> onJump)
{
    /// <summary>After this many yields without other progress, threads count as waiting.</summary>
    private const int MaxYields = 1000;

    /// <summary>The number of steps after which time advances.</summary>
    private const int StepsPerRound = 10_000;

    /// <summary>The number of rounds in an execution that do not jump to a distant timer.</summary>
    private const int MaxShortRounds = 3;

    private static readonly TimeSpan RoundTime = TimeSpan.FromMilliseconds(50);

    /// <summary>A timer that is at least this far away is more likely a timeout than the end of a loop.</summary>
    private static readonly TimeSpan Distant = TimeSpan.FromSeconds(1);

    private int _shortRounds;

    /// <summary>The number of yields since a thread did anything else.</summary>
    public int Yields { get; set; }

    /// <summary>Whether all ready threads have done nothing but yield for a long time.</summary>
    public bool OnlyYields => Yields >= MaxYields && scheduler.AllEnabled(IsYield);

    /// <summary>Whether a step resumes a thread that has yielded.</summary>
    public static bool IsYield(Step step) => step.State is Wakeup { IsYield: true };

    /// <summary>Called between two steps.</summary>
    public void Advance()
    {
        var isRoundOver = scheduler.StepsAtOneTime >= StepsPerRound;
        if (!(OnlyYields || isRoundOver) || scheduler.UntilNextTimer() is not { } distance)
        {
            return;
        }

        Yields = 0;
        if (distance >= Distant && _shortRounds++ < MaxShortRounds)
        {
            scheduler.Spend(RoundTime);
            return;
        }

        var isBusy = scheduler.HasEnabled;
        if (scheduler.LetTimePass() && isBusy && distance > RoundTime)
        {
            onJump(distance);
        }
    }
}
