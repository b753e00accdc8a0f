using System.Diagnostics;
using System.Runtime.CompilerServices;

namespace Vigil.Sim.Engine;

/// <summary>
/// Problems of one execution that are found outside its steps: unobserved exceptions, and code on other threads.
/// </summary>
/// <remarks>
/// Some are found only after the execution has ended, by the garbage collector or on another thread. This object
/// therefore does not reference the execution until it has found an unobserved exception. Thread-safe.
/// </remarks>
/// <param name="tracksExceptions">Whether to look for unobserved exceptions too.</param>
internal sealed class Findings(bool tracksExceptions)
{
    /// <summary>How long to wait for the pool to start work that a step has queued.</summary>
    private static readonly TimeSpan PoolTimeout = TimeSpan.FromMilliseconds(500);

    /// <summary>Flows with the execution context to every thread on which code of an execution runs.</summary>
    private static readonly AsyncLocal<Findings?> Inside = new(Changed);

    private static readonly ConditionalWeakTable<Exception, Origin> Origins = [];

    [ThreadStatic]
    private static Findings? s_findings;

    [ThreadStatic]
    private static Scheduler? s_scheduler;

    private readonly bool _tracksExceptions = tracksExceptions;
    private readonly Lock _lock = new();
    private readonly Thread _thread = Thread.CurrentThread;
    private readonly List<(Origin Origin, Broken Broken, bool WasAlive)> _unobserved = [];
    private int _throws;
    private volatile Broken? _escape;
    private volatile string? _woken;
    private long _pooled;

    static Findings()
    {
        if (Scheduler.Threads is not null)
        {
            // Nothing can escape: the simulation controls threads and the pool.
            return;
        }

        AppDomain.CurrentDomain.FirstChanceException += static (_, thrown) => Threw(thrown.Exception);
        TaskScheduler.UnobservedTaskException += static (_, failed) => Unobserved(failed.Exception);
        Exits.Listen(Left);
    }

    /// <summary>How code escaped the simulation; null when no escape is known yet.</summary>
    public Broken? Escape => _escape;

    /// <summary>The first exception of a task that was collected unobserved; null when none is known yet.</summary>
    /// <remarks>
    /// A task that only a kill has made unreachable doesn't count, because its process might have awaited it. Without
    /// <see cref="BeforeKill"/>, the other tasks of a killed process can be missing too.
    /// </remarks>
    public Broken? UnobservedException
    {
        get
        {
            lock (_lock)
            {
                return _unobserved
                    .Where(static found => found.WasAlive)
                    .OrderBy(static found => found.Origin.Order)
                    .Select(static found => found.Broken)
                    .FirstOrDefault();
            }
        }
    }

    /// <summary>Describes the failed tasks that were collected unobserved, even after a kill; empty for none.</summary>
    public string Suspects
    {
        get
        {
            lock (_lock)
            {
                return string.Join('\n', _unobserved.Select(static one => one.Origin.Site).Distinct().Order());
            }
        }
    }

    /// <summary>True when the execution threw an exception, which may turn out to be unobserved.</summary>
    public bool HasThrown => _throws > 0;

    /// <summary>
    /// Describes a continuation that a step queued to the pool, and that may belong to this execution or to code
    /// outside; null when there is none.
    /// </summary>
    public string? Woken => _woken;

    /// <summary>Runs steps of an execution on this thread.</summary>
    public void Run(Scheduler scheduler, Action steps)
    {
        if (Scheduler.Threads is not null)
        {
            steps();
            return;
        }

        (s_findings, s_scheduler) = (this, scheduler);
        Inside.Value = this;
        try
        {
            steps();
        }
        finally
        {
            Inside.Value = null;
            (s_findings, s_scheduler) = (null, null);
        }
    }

    /// <summary>
    /// Gives the pool time to start what the last step queued: if that belongs to this execution, it is found now,
    /// and always at the same step. Costs nothing when the step queued nothing.
    /// </summary>
    public void AfterStep()
    {
        if (_pooled != 0)
        {
            Watchdog.WaitUntil(() => _escape is not null || ThreadPool.CompletedWorkItemCount >= _pooled, PoolTimeout);
            _pooled = 0;
        }
    }

    /// <summary>
    /// Waits briefly for a queued continuation, if there is one, to show whether it belongs to this execution.
    /// </summary>
    /// <param name="isBack">Returns whether it has come back to the scheduler.</param>
    public void AwaitWoken(Func<bool> isBack)
    {
        if (_woken is not null)
        {
            Watchdog.WaitUntil(() => _escape is not null || isBack(), TimeSpan.FromMilliseconds(100));
        }
    }

    /// <summary>Finds the failed tasks that nothing can observe, while a process still has its objects.</summary>
    public void BeforeKill()
    {
        if (HasThrown)
        {
            Collect();
        }
    }

    /// <summary>Runs a garbage collection, which finds tasks that can no longer be observed.</summary>
    public static void Collect()
    {
        GC.Collect();
        GC.WaitForPendingFinalizers();
    }

    private static void Threw(Exception failure)
    {
        if (s_scheduler is { Current: { } lane } && s_findings is { _tracksExceptions: true } findings)
        {
            Origins.TryAdd(failure, new Origin(findings, lane, Order: findings._throws++));
        }
    }

    /// <summary>Called on the finalizer thread.</summary>
    private static void Unobserved(AggregateException failed)
    {
        foreach (var failure in failed.InnerExceptions)
        {
            // The task of a gRPC call need not be awaited.
            if (Origins.TryGetValue(failure, out var origin) && CodeNames.OfThrow(failure) is { Length: > 0 } where)
            {
                origin.Findings.Add(origin, failure, where);
            }
        }
    }

    private void Add(Origin origin, Exception failure, string where)
    {
        var type = failure.GetType().Name;
        var broken = new Broken(
            Broken.Unobserved + type,
            $"{origin.Lane.Process.Name}, {origin.Lane.Name}: {type}: {failure.Message} It was thrown in "
                + $"{where}, and nothing awaited the failed task.");
        lock (_lock)
        {
            _unobserved.Add((origin with { Site = $"{type} in {where}" }, broken, origin.Lane.Process.IsAlive));
        }
    }

    /// <summary>Called when a step queues work to the pool, or sets a real timer.</summary>
    private static void Left(bool isTimer)
    {
        if (s_scheduler is not { Current: { } lane } || s_findings is not { } findings)
        {
            return;
        }

        if (Exit.Of(new StackTrace(fNeedFileInfo: false), isTimer) is not { } exit)
        {
            return;
        }

        var who = $"{lane.Process.Name}, {lane.Name}: ";
        if (exit.IsWakeUp)
        {
            // The continuation may belong outside, such as a logger's own loop. If not, its context gives it away.
            findings._woken = who + exit.Words;
            findings._pooled = ThreadPool.CompletedWorkItemCount + 1;
        }
        else
        {
            findings._escape ??= new Broken(Broken.Escape, who + exit.Words);
        }
    }

    /// <summary>
    /// Called when the context of an execution arrives on a thread. On one that takes no steps, code has escaped.
    /// </summary>
    private static void Changed(AsyncLocalValueChangedArgs<Findings?> change)
    {
        if (change.CurrentValue is { } findings && findings._thread != Thread.CurrentThread && s_findings != findings)
        {
            findings._escape ??= new Broken(
                Broken.Escape,
                findings._woken is { } woken
                    ? woken
                    : "Code of the test runs on its own thread. Use process.Spawn instead, or pass the service an "
                        + "ISpawner.");
        }
    }

    private sealed record Origin(Findings Findings, Lane Lane, int Order)
    {
        public string Site { get; init; } = "";
    }
}
