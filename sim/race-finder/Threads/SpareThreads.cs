namespace Vigil.Sim.RaceFinder;

/// <summary>
/// Keeps one started thread in reserve that has not run anything yet. Each execution needs threads of its own, and
/// starting one takes as long as many steps, so the next one is started while an execution is running.
/// </summary>
/// <remarks>Thread-safe.</remarks>
internal static class SpareThreads
{
    private static Spare? s_next;

    /// <summary>Starts a thread for later, unless there is one.</summary>
    public static void Prepare()
    {
        if (Volatile.Read(ref s_next) is null)
        {
            Interlocked.CompareExchange(ref s_next, new Spare(), null);
        }
    }

    /// <summary>Runs an action on a thread that has not run anything yet.</summary>
    public static Thread Run(Action what) => (Interlocked.Exchange(ref s_next, null) ?? new Spare()).Run(what);

    private sealed class Spare
    {
        private readonly ControlledThread _turn = new("spare");
        private readonly Thread _thread;
        private Action? _what;

        public Spare()
        {
            _thread = new Thread(Wait) { IsBackground = true };
            ThreadPoolInternals.IsOfPool(_thread, true);
            _thread.UnsafeStart();
        }

        public Thread Run(Action what)
        {
            _what = what;
            _turn.Wake();
            return _thread;
        }

        private void Wait()
        {
            _turn.Park();
            _what?.Invoke();
        }
    }
}
