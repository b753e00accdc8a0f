using Vigil.Sim.Engine;

namespace Vigil.Sim.RaceFinder;

/// <summary>Records what the steps of one execution touch.</summary>
/// <remarks>
/// Each step reads the memory of its process. A step that has run code which does not report what it touches counts
/// as writing that memory, and so can't be reordered with any other. Called only by the thread that has the turn.
/// </remarks>
internal sealed class Footprints(Scheduler scheduler, FootprintDetail detail)
{
    private const string Tasks = "tasks";

    private readonly Lazy<ObjectNames> _names = new(() => new ObjectNames(scheduler), isThreadSafe: false);
    private bool _isUnseen;
    private bool _isUnseenFromNowOn;

    /// <summary>Whether anything is recorded about a step besides its process.</summary>
    public bool AreKept => detail != FootprintDetail.None;

    /// <summary>The object that all steps of a new lane touch.</summary>
    public int NewLane(SimProcess process) => AreKept ? Causality.Named(_names.Value.Next()) : process.Resource;

    /// <summary>The footprint of a step that resumes just before it uses an object.</summary>
    /// <param name="lane">The lane of the step.</param>
    /// <param name="owner">The object; null for a static field, or if it is not known.</param>
    /// <param name="part">The field; empty for the object as a whole.</param>
    /// <param name="writes">False when the step only reads it.</param>
    public Footprint Before(Lane lane, object? owner = null, string part = "", bool writes = true) =>
        AreKept && (owner is not null || part.Length > 0) && ResourceOf(owner, part) is { } resource
            ? new Footprint(resource, writes)
            : new Footprint(detail == FootprintDetail.Code ? lane.Resource : lane.Process.Resource, Writes: true);

    /// <summary>Records that the current step touches an object, or a field of it.</summary>
    /// <param name="owner">The object; null for a static field.</param>
    /// <param name="part">The field; empty for the object as a whole.</param>
    /// <param name="writes">False when the step only reads it.</param>
    public void Touch(object? owner, string part = "", bool writes = true)
    {
        if (!AreKept)
        {
            return;
        }

        if (ResourceOf(owner, part) is { } resource)
        {
            scheduler.Touch(resource, writes);
        }
        else
        {
            TouchAnything();
        }
    }

    /// <summary>Records that the current step touches .NET's task state.</summary>
    public void TouchTasks(bool writes = true) => Touch(owner: null, Tasks, writes);

    /// <summary>Records that the current step has created an object, which no other step knows yet.</summary>
    public void Made(object made)
    {
        if (AreKept)
        {
            _names.Value.Add(made);
        }
    }

    /// <summary>Records that the current step does something that does not report what it touches.</summary>
    public void TouchAnything(bool isFromNowOn = false)
    {
        _isUnseen = true;
        _isUnseenFromNowOn |= isFromNowOn;
    }

    /// <summary>
    /// Called when code of the test enters a lock, or tries to. The locks that .NET enters are part of its own
    /// operations.
    /// </summary>
    public void Enter(ControlledThread me, object monitor)
    {
        if (AreKept)
        {
            Touch(monitor);
            if (!me.Locks.Exists(one => one.Monitor == monitor))
            {
                me.Locks.Add((monitor, IsHeld: false));
            }
        }
    }

    /// <summary>Called when a thread begins a work item of the pool.</summary>
    public void BeginWork(ControlledThread me, object item)
    {
        if (detail != FootprintDetail.Code)
        {
            return;
        }

        (me.Unseen, me.InTasks) = (0, 0);
        TouchTasks(writes: false);
        if (InstrumentedCode.Of(item) is var outside and not Outside.Nothing)
        {
            Leave(me, outside);
        }
    }

    /// <summary>Called when the work item has finished, which may complete a task that others wait for.</summary>
    public void EndWork() => TouchTasks();

    /// <summary>Called when a step begins.</summary>
    /// <param name="next">The thread that resumes; null for new work.</param>
    public void Begin(ControlledThread? next)
    {
        _isUnseen = next?.Unseen > 0;
        if (next?.InTasks > 0)
        {
            TouchTasks();
        }
    }

    /// <summary>Called when the current step ends.</summary>
    /// <param name="me">The thread that ran it.</param>
    public void End(ControlledThread me)
    {
        if (!AreKept || scheduler.Current is not { } lane)
        {
            return;
        }

        // No hook reports that a lock was released, or that one was entered after a wait.
        for (var i = me.Locks.Count - 1; i >= 0; i--)
        {
            var (monitor, wasHeld) = me.Locks[i];
            var isHeld = IsHeld(monitor);
            if (!isHeld || !wasHeld)
            {
                Touch(monitor);
            }

            me.Locks[i] = (monitor, isHeld);
            if (!isHeld && me.WaitsFor is null)
            {
                me.Locks.RemoveAt(i);
            }
        }

        scheduler.Touch(
            lane.Process.Resource, writes: _isUnseen || _isUnseenFromNowOn || detail != FootprintDetail.Code);
    }

    /// <summary>Called before instrumented code starts an operation that does not report what it touches.</summary>
    public void Leave(ControlledThread me, Outside what)
    {
        if (what == Outside.Tasks)
        {
            me.InTasks++;
            TouchTasks();
        }
        else
        {
            me.Unseen++;
            TouchAnything(what == Outside.AnythingFromNowOn);
        }
    }

    /// <summary>
    /// Called after such an operation, unless it threw; then later steps count as touching more than they do.
    /// </summary>
    public void Return(ControlledThread me, Outside what)
    {
        if (what == Outside.Tasks)
        {
            me.InTasks = Math.Max(0, me.InTasks - 1);
        }
        else
        {
            me.Unseen = Math.Max(0, me.Unseen - 1);
        }
    }

    private static bool IsHeld(object monitor) =>
        monitor is Lock gate ? gate.IsHeldByCurrentThread : Monitor.IsEntered(monitor);

    /// <summary>The number of an object in footprints; null if the object is not known.</summary>
    private int? ResourceOf(object? owner, string part)
    {
        var name = _names.Value.Find(owner, part);
        if (name is null && detail == FootprintDetail.Hooks && owner is not null)
        {
            _names.Value.AddSeen(owner);
            name = _names.Value.Find(owner, part);
        }

        return name is { } known ? Causality.Named(known) : null;
    }
}
