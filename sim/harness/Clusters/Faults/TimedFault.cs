using Vigil.Sim.Engine;

namespace Vigil.Sim.Harness;

/// <summary>A fault that lasts for a given time, and whose start and end are recorded in the history.</summary>
/// <param name="Apply">Applies the fault.</param>
/// <param name="Description">Describes the fault, without its duration.</param>
/// <param name="HealedDescription">Describes the end of the fault.</param>
/// <param name="Processes">The names of the affected processes.</param>
internal sealed record TimedFault(
    Func<ActiveFault> Apply, string Description, string HealedDescription, params IReadOnlyList<string> Processes)
{
    /// <summary>What an operator does after the fault has healed, such as a restart; null for nothing.</summary>
    public Action? Recover { get; init; }

    /// <summary>Applies the fault, waits, and heals it.</summary>
    /// <param name="milliseconds">The duration, in virtual time.</param>
    /// <param name="history">Records the start and the end.</param>
    /// <param name="injector">The process whose clock measures the duration.</param>
    /// <param name="stop">Heals the fault early.</param>
    public async Task RunAsync(int milliseconds, HistoryRecorder history, SimProcess injector, CancellationToken stop)
    {
        var begin = history.Fault($"{Description} for {milliseconds} ms", FaultEffect.Lasts, Processes);
        var fault = Apply();
        await injector.WaitForEndAsync(milliseconds, stop);
        fault.Heal();
        history.EndFault(begin, HealedDescription);
        Recover?.Invoke();
    }
}
