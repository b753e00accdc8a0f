using Vigil.Sim.Engine;

namespace Vigil.Sim.Harness;

/// <summary>Waits for the duration of a fault.</summary>
internal static class FaultWaits
{
    /// <summary>Waits on the clock of the process that injects faults, until <paramref name="stop"/> at most.</summary>
    /// <remarks>The healing phase ends every fault early.</remarks>
    public static async Task WaitForEndAsync(this SimProcess process, int milliseconds, CancellationToken stop) =>
        await Task.Delay(TimeSpan.FromMilliseconds(milliseconds), process.Clock, stop).WithoutThrowing();
}
