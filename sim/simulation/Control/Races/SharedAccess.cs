using System.ComponentModel;
using Vigil.Sim.Control.Instrumentation;

namespace Vigil.Sim.Control.Races;

/// <summary>
/// Called by instrumented code before it uses what threads may share. Not intended for other callers.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class SharedAccess
{
    /// <summary>Called before code uses a field, or the contents of a collection.</summary>
    /// <param name="owner">
    /// The object with the field, or the collection. For a static field, its class if that is generic, and null
    /// otherwise.
    /// </param>
    /// <param name="use">The number of the place in the code.</param>
    public static void Before(object? owner, int use) =>
        (Controller.Current as Hooks)?.Using(owner, SharedUses.Find(use));

    /// <summary>Called before an operation that does not report what it touches.</summary>
    /// <param name="what">What it may touch, as a number of <see cref="Outside"/>.</param>
    public static void Leaving(int what) => (Controller.Current as Hooks)?.Leaving((Outside)what);

    /// <summary>Called after such an operation, unless it ended with an exception.</summary>
    /// <param name="what">The same number.</param>
    public static void Returned(int what) => (Controller.Current as Hooks)?.Returned((Outside)what);

    /// <summary>Called when code has created an object.</summary>
    /// <param name="made">The object.</param>
    public static void Made(object made) => (Controller.Current as Hooks)?.Made(made);
}
