using System.Diagnostics.CodeAnalysis;

namespace Vigil.Sim.RaceFinder;

/// <summary>
/// Keeps the exceptions of tasks within their execution. .NET reports one that nobody has observed when it finalizes
/// its holder, which may be in a later execution.
/// </summary>
/// <remarks>Called only by the thread that has the turn, and between executions.</remarks>
[SuppressMessage("Usage", "CA1816", Justification = "The finalizers are those of .NET's objects.")]
internal static class TaskExceptions
{
    private static readonly List<WeakReference> Holders = [];

    /// <summary>Called when a task fails.</summary>
    /// <param name="holder">.NET's holder of its exceptions.</param>
    /// <param name="isOver">Whether the execution has ended, so that the exception may be the one that ends it.</param>
    public static void Add(object holder, bool isOver)
    {
        if (isOver)
        {
            GC.SuppressFinalize(holder);
        }
        else
        {
            Holders.Add(new WeakReference(holder, trackResurrection: true));
        }
    }

    /// <summary>Called before each execution.</summary>
    public static void Forget()
    {
        foreach (var holder in Holders.Select(static one => one.Target).OfType<object>())
        {
            GC.SuppressFinalize(holder);
        }

        Holders.Clear();
    }
}
