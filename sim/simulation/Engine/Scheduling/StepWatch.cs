namespace Vigil.Sim.Engine.Scheduling;

/// <summary>Publishes which scheduler runs on a thread, so that another thread can check its progress.</summary>
internal sealed class StepWatch
{
    [ThreadStatic]
    private static StepWatch? s_mine;

    private volatile Scheduler? _scheduler;
    private Scheduler? _last;
    private int _steps;

    /// <summary>The watch of this thread; null when no other thread checks it.</summary>
    public static StepWatch? Mine
    {
        get => s_mine;
        set => s_mine = value;
    }

    /// <summary>The number of successive checks that found the same step running.</summary>
    public int Unchanged { get; private set; }

    /// <summary>The scheduler that runs on this thread; null for none.</summary>
    internal Scheduler? Scheduler
    {
        get => _scheduler;
        set => _scheduler = value;
    }

    /// <summary>Checks the progress. Called from one other thread.</summary>
    public void Look()
    {
        var scheduler = _scheduler;
        var isSame = scheduler is { Current: not null } && scheduler == _last && scheduler.Steps == _steps;
        (_last, _steps, Unchanged) = (scheduler, scheduler?.Steps ?? 0, isSame ? Unchanged + 1 : 0);
    }

    /// <summary>Describes the current step.</summary>
    public string Describe() =>
        _scheduler is { } scheduler ? $"step {scheduler.Steps}, {scheduler.DescribeStep()}" : "no step";
}
