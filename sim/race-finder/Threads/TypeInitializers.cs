namespace Vigil.Sim.RaceFinder;

/// <summary>
/// The class constructors that are running. The runtime blocks every other thread that needs such a class, and no
/// hook sees that, so these threads wait here first.
/// </summary>
internal sealed class TypeInitializers(ThreadScheduler scheduler)
{
    /// <summary>
    /// The classes that are initialized. The hook is called again when .NET recompiles code, but nothing runs then.
    /// </summary>
    private static readonly HashSet<nint> Done = [];

    private readonly Dictionary<nint, (ControlledThread Owner, int Depth)> _running = [];

    /// <summary>
    /// Forgets which classes are initialized. Newly loaded assemblies may reuse the addresses of old classes.
    /// </summary>
    public static void Forget() => Done.Clear();

    /// <summary>
    /// Whether a thread is running a class constructor. It must not yield then, because others might need the class.
    /// </summary>
    public bool IsRunning(ControlledThread me) =>
        _running.Count > 0 && _running.Values.Select(static running => running.Owner).Contains(me);

    /// <summary>Waits until no other thread runs the constructor of a class, and registers this one.</summary>
    public int Enter(ControlledThread me, nint methodTable)
    {
        while (_running.TryGetValue(methodTable, out var running) && running.Owner != me)
        {
            scheduler.Wait(me, "a class constructor", Timeout.Infinite, () => !_running.ContainsKey(methodTable));
        }

        me.Unseen++;
        if (!Done.Contains(methodTable))
        {
            scheduler.Footprints.TouchAnything();
        }

        _running[methodTable] = (me, _running.GetValueOrDefault(methodTable).Depth + 1);
        return 1;
    }

    /// <summary>Called when the constructor has returned or thrown.</summary>
    public int Leave(ControlledThread me, nint methodTable)
    {
        if (_running.TryGetValue(methodTable, out var running) && running.Owner == me)
        {
            me.Unseen--;
            Done.Add(methodTable);
            if (running.Depth == 1)
            {
                _running.Remove(methodTable);
            }
            else
            {
                _running[methodTable] = (me, running.Depth - 1);
            }
        }

        return 1;
    }
}
