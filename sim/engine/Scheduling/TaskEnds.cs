using System.Runtime.CompilerServices;

namespace Vigil.Sim.Engine;

/// <summary>Waits for tasks whose failure is usual. One throw costs as much as several steps.</summary>
internal static class TaskEnds
{
    /// <summary>Waits until a task has ended in any way, and continues in the same lane.</summary>
#pragma warning disable RS0030 // These options keep the continuation in its lane.
    public static ConfiguredTaskAwaitable WithoutThrowing(this Task task) =>
        task.ConfigureAwait(ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
#pragma warning restore RS0030
}
