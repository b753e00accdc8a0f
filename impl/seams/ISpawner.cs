namespace Vigil.Seams;

/// <summary>
/// Defines a way to start concurrent work. Vigil's production code starts all its concurrent work through this
/// interface.
/// </summary>
/// <remarks>
/// The production implementation uses the thread pool. The simulated implementation runs the work under the simulator's
/// scheduler. The work belongs to the simulated process that owns the spawner, so a simulated crash of that process
/// stops the work. Implementations are thread-safe.
/// </remarks>
public interface ISpawner
{
    /// <summary>Starts <paramref name="body"/> and returns immediately.</summary>
    /// <param name="name">A short name that identifies the work in reports, such as <c>watch.send</c>.</param>
    /// <param name="body">The work to run. To make the work cancelable, capture a cancellation token.</param>
    /// <returns>A task that completes or fails when <paramref name="body"/> does. You must await the task.</returns>
    Task Spawn(string name, Func<Task> body);
}
