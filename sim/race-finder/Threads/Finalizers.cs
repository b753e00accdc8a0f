using System.Diagnostics.CodeAnalysis;

namespace Vigil.Sim.RaceFinder;

/// <summary>Keeps the finalizers of .NET's tasks, timers and connections within their execution.</summary>
/// <remarks>
/// A later execution would get the unobserved exceptions of earlier tasks. An object that waits for its finalizer also
/// keeps its whole execution alive through a garbage collection. Called only by the thread that has the turn, and
/// between executions.
/// </remarks>
[SuppressMessage("Usage", "CA1816", Justification = "The finalizers are those of .NET's objects.")]
internal static class Finalizers
{
    private static readonly List<WeakReference> Objects = [];

    /// <summary>Called when .NET creates an object whose finalizer frees nothing outside its execution.</summary>
    /// <param name="created">The object.</param>
    /// <param name="isOver">Whether the execution has ended. The exception that ends it must not be reported.</param>
    public static void Add(object created, bool isOver)
    {
        if (isOver)
        {
            GC.SuppressFinalize(created);
        }
        else
        {
            Objects.Add(new WeakReference(created, trackResurrection: true));
        }
    }

    /// <summary>Called before each execution.</summary>
    public static void SuppressAll()
    {
        foreach (var created in Objects.Select(static one => one.Target).OfType<object>())
        {
            GC.SuppressFinalize(created);
        }

        Objects.Clear();
    }
}
