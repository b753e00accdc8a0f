using Vigil.Sim.Engine;

namespace Vigil.Sim.Harness;

/// <summary>Counts the steps of each kind of work, and starts the faults that wait for one of them.</summary>
/// <remarks>Work gets its name at the seams, so new code has points without being listed.</remarks>
internal sealed class Points : IDisposable
{
    private readonly Scheduler _scheduler;
    private readonly FaultStep[] _faults;
    private readonly Action<FaultStep, Lane> _start;
    private readonly int[] _steps = new int[Lane.Kinds];

    /// <summary>Begins to count, until it is disposed of.</summary>
    /// <param name="scheduler">Takes the steps.</param>
    /// <param name="faults">The faults; those without a point are left out.</param>
    /// <param name="start">Called after the step of a fault's point, with the lane of that step.</param>
    public Points(Scheduler scheduler, IEnumerable<FaultStep> faults, Action<FaultStep, Lane> start)
    {
        (_scheduler, _start) = (scheduler, start);
        _faults = [.. faults.Where(static fault => fault.At is not null)];
        scheduler.OnBegin += Begin;
        scheduler.OnStep += End;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _scheduler.OnBegin -= Begin;
        _scheduler.OnStep -= End;
        Branches.At(null);
    }

    private void Begin(Lane lane) => Branches.At((lane.Kind, _steps[lane.Kind]));

    private void End(Lane lane)
    {
        var step = _steps[lane.Kind]++;
        foreach (var fault in _faults)
        {
            if (fault.At?.Work == lane.Kind && fault.At.Step == step)
            {
                _start(fault, lane);
            }
        }
    }
}
