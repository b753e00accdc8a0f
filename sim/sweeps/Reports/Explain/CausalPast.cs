using Vigil.Sim.Engine;
using Vigil.Sim.Harness;

namespace Vigil.Sim.Sweeps;

/// <summary>
/// Determines what a violation could depend on: everything that happened before it on its process, or before a
/// message that the process received.
/// </summary>
/// <remarks>
/// This is Lamport's happens-before relation, given by the order on each process and the messages between them. Lost
/// messages order nothing; a fault occurs on each process that it affects.
/// </remarks>
internal static class CausalPast
{
    /// <summary>Marks the moments that happened before the first violation; all moments if there is none.</summary>
    public static IReadOnlyList<Moment> Mark(IReadOnlyList<Moment> moments, ExecutionReport report, int target)
    {
        // A check inside the execution can look at all processes.
        var isOfAll = target >= 0 && moments[target].Kind == MomentKind.Note;
        var isCausal = new bool[moments.Count];
        var lanes = new SortedSet<string>(StringComparer.Ordinal);
        var messages = new HashSet<int>();
        for (var i = target; i >= 0; i--)
        {
            var moment = moments[i];
            var touches = moment.Fault >= 0 && report.History.Faults[moment.Fault].Processes.Any(lanes.Contains);
            var isSource = moment.Kind == MomentKind.Send && messages.Contains(moment.Message);
            var isHere = moment.Kind != MomentKind.Lost && moment.Fault < 0 && lanes.Contains(moment.Lane);
            isCausal[i] = i == target || isOfAll || touches || isSource || isHere;
            if (isCausal[i] && moment.Fault < 0)
            {
                lanes.Add(moment.Lane);
            }

            if (isCausal[i] && moment.Kind == MomentKind.Arrive)
            {
                messages.Add(moment.Message);
            }
        }

        return [.. moments.Select((moment, i) => moment with { IsCausal = target < 0 || isCausal[i] })];
    }

    /// <summary>The index of the moment at which the first violation became visible; −1 if there is none.</summary>
    public static int Target(IReadOnlyList<Moment> moments, ExecutionReport report, IReadOnlyList<TraceStep> trace)
    {
        if (report.Violations is not [var violation, ..])
        {
            return -1;
        }

        var observed = violation switch
        {
            { Watch: { } watch, Seq: { } seq } => moments.LastOrDefault(one => one.WatchId == watch && one.Seq == seq),
            { Watch: null } => moments.LastOrDefault(one =>
                one.Kind is MomentKind.Call or MomentKind.Answer && violation.Operations.Contains(one.Operation)),
            _ => null,
        };
        if (observed is not null)
        {
            return observed.Id;
        }

        var step = trace.FirstOrDefault(one => HistoryTrace.IsCheckOf(violation, one))
            ?? trace.Last(static one => one.IsMarked);
        return Timeline.FindMoment(moments, step).Id;
    }
}
