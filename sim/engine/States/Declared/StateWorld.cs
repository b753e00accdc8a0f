using Vigil.Seams;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Testing;

/// <summary>Provides the clock, the tasks and the trace of a system in a <see cref="StateSearch"/>.</summary>
/// <remarks>Each instance of the system has its own world. This class is not thread-safe.</remarks>
public sealed class StateWorld : ISpawner
{
    internal StateWorld(StateLog log, bool ignoresTime) =>
        (Log, Timers) = (log, new StateClock(advances: !ignoresTime, log.Uses));

    /// <summary>Gets a clock whose time advances with its timers.</summary>
    /// <remarks>The time starts when the system first reads it. Until then, any pending timer can fire next.</remarks>
    public TimeProvider Clock => Timers;

    internal StateClock Timers { get; }

    internal StepContext Context { get; } = new();

    internal StateLog Log { get; }

    /// <summary>Starts a background task. An exception from the task is a violation.</summary>
    /// <remarks>The task may wait for work forever, but not for a lock.</remarks>
    public Task Spawn(string name, Func<Task> body) => Context.Spawn(name, body);

    /// <summary>Adds a line to the trace.</summary>
    public void Note(string text) => Log.Write?.Invoke("system", text);

    /// <summary>Reports a situation that <see cref="StateSearch{T}.Sometimes(string)"/> can require.</summary>
    public void Reach(string situation) => Log.Reached.Add(situation);
}

/// <summary>Receives what a system reports. It is not part of the state.</summary>
/// <param name="Reached">The situations of the whole search.</param>
/// <param name="Uses">The uses of the clock in the whole search.</param>
/// <param name="Taken">The indexes of the actions that the search has taken.</param>
internal sealed record StateLog(NameSet Reached, NameSet Uses, bool[] Taken) : IConstant
{
    /// <summary>Receives the author and the text of each line; null while earlier actions are being repeated.</summary>
    public Action<string, string>? Write { get; set; }

    /// <summary>Receives the facts for the HTML report; null unless a trace is recorded.</summary>
    public Action<object>? Observe { get; set; }
}
