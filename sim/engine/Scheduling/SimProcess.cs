using Vigil.Seams;

namespace Vigil.Sim.Engine;

/// <summary>
/// A process on a simulated machine: its tasks and its clock. A kill ends all of it between two steps.
/// </summary>
/// <remarks>
/// Divergence from a real process: code between two awaits is never interrupted, and memory that other processes can
/// reach survives; storage is simulated separately.
/// </remarks>
internal sealed class SimProcess : IProcessSeams
{
    private readonly Scheduler _scheduler;
    private readonly SortedDictionary<int, Lane> _running = [];
    private readonly List<Step> _parked = [];
    private readonly Lane _timers;

    /// <summary><see cref="PendingWork"/>; 0 when it has to be computed again.</summary>
    private ulong _pendingWork;

    internal SimProcess(Scheduler scheduler, string name, int drift)
    {
        _scheduler = scheduler;
        Name = name;
        Resource = scheduler.Causality.NewObject();
        _timers = scheduler.NewLane(this, "timer", Resource);
        Clock = new SimClock(scheduler, _timers) { Drift = drift };
    }

    /// <summary>The name of the process. A restarted process keeps it.</summary>
    public string Name { get; }

    /// <summary>False once it has been killed.</summary>
    public bool IsAlive { get; private set; } = true;

    /// <summary>True from <see cref="Pause"/> until <see cref="Resume"/>.</summary>
    public bool IsPaused { get; private set; }

    /// <summary>How long each of its steps takes in virtual time; zero on a healthy machine.</summary>
    /// <remarks>Applies to steps that are enabled from now on.</remarks>
    public TimeSpan StepTime
    {
        get;
        set
        {
            field = value;
            Disturbances++;
        }
    }

    /// <summary>
    /// The number of pauses, stalls and changes of speed. Durations that include one say nothing about its work.
    /// </summary>
    public int Disturbances { get; private set; }

    /// <summary>
    /// The memory of the process, as <see cref="Footprint.Resource"/>: each of its steps counts as reading and
    /// writing it.
    /// </summary>
    public int Resource { get; }

    /// <summary>Its clock and timers.</summary>
    public SimClock Clock { get; }

    /// <summary>The disk of its machine. A process without a machine has a disk of its own.</summary>
    public DiskImage Disk
    {
        get => field ??= new DiskImage($"the disk of {Name}");
        set;
    }

    /// <inheritdoc/>
    TimeProvider IProcessSeams.Time => Clock;

    /// <summary>The scheduler that runs it.</summary>
    internal Scheduler Scheduler => _scheduler;

    /// <summary>The lane of its timers.</summary>
    internal Lane TimerLane => _timers;

    /// <summary>How often its timers have fired.</summary>
    internal int TimersFired { get; set; }

    /// <summary>
    /// Called at the end of a step that has run the user's code. The fast mode can't tell, and calls it after each
    /// timer. Null for no callback.
    /// </summary>
    internal Action? OnWork { get; set; }

    /// <summary>The names of the spawned tasks that have not ended.</summary>
    public IEnumerable<string> Running => _running.Values.Select(lane => lane.Name);

    /// <summary>Their kinds as a set of bits, above bit 0, which is always set.</summary>
    public ulong PendingWork => _pendingWork != 0
        ? _pendingWork
        : _pendingWork = _running.Values.Aggregate(1UL, static (work, lane) => work | (2UL << lane.Kind));

    /// <summary>The same tasks, each with where it waits and for what.</summary>
    public IEnumerable<string> Waiting =>
        _running.Values.Select(static lane => $"{lane.Name}, which {WaitDescription.Describe(lane.Work)}");

    /// <summary>
    /// Called with the exception of a spawned task, unless the task was canceled. The task fails too.
    /// </summary>
    public Action<string, Exception>? OnFailure { get; set; }

    /// <inheritdoc/>
    public Task Spawn(string name, Func<Task> body) => Spawn(name, body, Resource);

    /// <summary>Starts a task whose steps touch only what they report, not the whole memory of the process.</summary>
    internal Task SpawnApart(string name, Func<Task> body) => Spawn(name, body, _scheduler.Causality.NewObject());

    private Task Spawn(string name, Func<Task> body, int resource)
    {
        var lane = _scheduler.NewLane(this, name, resource);

        // Not RunContinuationsAsynchronously: that would send WhenAll and WhenAny to the thread pool. An await is
        // posted to its own lane in any case.
        var end = new TaskCompletionSource();
        _running.Add(lane.Number, lane);
        _pendingWork = 0;
        var start = new Start(this, lane, body, end);
        lane.Post(static state => ((Start)(state ?? throw new InvalidOperationException())).Run(), start);
        return end.Task;
    }

    /// <summary>
    /// Added to each random number that the process draws, modulo its bound. Processes that must not all draw the
    /// same numbers, such as members before an election, differ thereby even when every choice is the simplest. At
    /// least 0.
    /// </summary>
    public int EntropyOffset { get; set; }

    /// <inheritdoc/>
    public int Next(string site, int bound)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(bound);
        return (int)(((long)_scheduler.Choices.Next(ChoiceKind.Entropy, site, bound) + EntropyOffset) % bound);
    }

    /// <inheritdoc/>
    public IDirectory OpenDirectory(string path) => new SimDirectory(this, Disk, path);

    /// <inheritdoc/>
    /// <remarks>An invariant runs between two steps, and can't wait for another step.</remarks>
    public async ValueTask YieldAsync()
    {
        if (_scheduler.IsRunningStep)
        {
            await Task.Yield();
            _scheduler.Touch(Resource, writes: true);
        }
    }

    /// <summary>
    /// Pauses the process, as SIGSTOP does: none of its steps and timers run until <see cref="Resume"/>, and then all
    /// that have become due. Its machine still accepts connections for it.
    /// </summary>
    public void Pause()
    {
        if (!IsPaused && IsAlive)
        {
            _scheduler.Touch(Resource, writes: true);
            IsPaused = true;
            Disturbances++;
            _parked.AddRange(_scheduler.TakeOut(this));
        }
    }

    /// <summary>Resumes the process.</summary>
    public void Resume()
    {
        if (IsPaused)
        {
            _scheduler.Touch(Resource, writes: true);
            IsPaused = false;
            _parked.ForEach(_scheduler.Enable);
            _parked.Clear();
        }
    }

    /// <summary>Notes that a stall of some of its tasks begins or ends.</summary>
    public void Disturb() => Disturbances++;

    /// <summary>Holds a step back if the process is paused; false when it is not.</summary>
    internal bool Parks(Step step)
    {
        if (IsPaused)
        {
            _parked.Add(step);
        }

        return IsPaused;
    }

    /// <summary>
    /// Runs an action that touches the process's memory from outside: now, or after a pause as a step of the process.
    /// </summary>
    internal void Enter(Action action)
    {
        if (IsPaused)
        {
            _timers.Post(static state => ((Action)(state ?? throw new InvalidOperationException()))(), action);
        }
        else
        {
            action();
        }
    }

    /// <summary>Kills the process: none of its steps and timers run any more.</summary>
    public void Kill()
    {
        _scheduler.OnKilling?.Invoke();
        _scheduler.Touch(Resource, writes: true);
        IsAlive = false;
        _running.Clear();
        _parked.Clear();
        _scheduler.Drop(this);
    }

    private void Remove(Lane lane)
    {
        _running.Remove(lane.Number);
        _pendingWork = 0;
    }

    private sealed class Start(SimProcess process, Lane lane, Func<Task> body, TaskCompletionSource end)
    {
        private readonly ExecutionContext? _context = ExecutionContext.Capture();

        // Never awaited: its end is reported through the completion source, and it lets no exception out.
        public void Run()
        {
            if (_context is null)
            {
                _ = RunAsync();
                return;
            }

            ExecutionContext.Run(
                _context,
                static start => _ = ((Start)(start ?? throw new InvalidOperationException())).RunAsync(),
                this);
        }

        private async Task RunAsync()
        {
            Scheduler.Threads?.Spawning(process);
            try
            {
                lane.Work = body();
                await lane.Work;
                process.Remove(lane);
                end.TrySetResult();
            }
            catch (OperationCanceledException canceled)
            {
                process.Remove(lane);
                end.TrySetCanceled(canceled.CancellationToken);
            }
            catch (Exception failure) when (process.IsAlive)
            {
                process.Remove(lane);
                process.OnFailure?.Invoke(lane.Name, failure);
                end.TrySetException(failure);
            }
        }
    }
}
