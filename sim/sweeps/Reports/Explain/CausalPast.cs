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
    /// <summary>
    /// Marks the moments that happened before the first violation; all of them if it has no specific moment.
    /// </summary>
    public static IReadOnlyList<Moment> Mark(IReadOnlyList<Moment> moments, ExecutionReport report)
    {
        var target = Target(moments, report);
        var isCausal = new bool[moments.Count];
        var lanes = new SortedSet<string>(StringComparer.Ordinal);
        var messages = new HashSet<int>();
        for (var i = target; i >= 0; i--)
        {
            var moment = moments[i];
            var touches = moment.Fault >= 0 && report.History.Faults[moment.Fault].Processes.Any(lanes.Contains);
            var isSource = moment.Kind == MomentKind.Send && messages.Contains(moment.Message);
            var isHere = moment.Kind != MomentKind.Lost && moment.Fault < 0 && lanes.Contains(moment.Lane);
            isCausal[i] = i == target || touches || isSource || isHere;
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

    /// <summary>
    /// The index of the moment at which the first violation became visible; −1 if only the whole execution shows it.
    /// </summary>
    public static int Target(IReadOnlyList<Moment> moments, ExecutionReport report)
    {
        if (report.Holds)
        {
            return -1;
        }

        var violation = report.Violations[0];
        return violation switch
        {
            { Watch: { } watch, Seq: { } seq } => Last(moments, moment => moment.WatchId == watch && moment.Seq == seq),

            // No delivery skipped the missing event, so the write itself is the deciding moment.
            { Watch: not null, Revision: { } missing } =>
                Last(moments, moment => moment.Kind == MomentKind.Write && moment.Revision == missing),
            { Watch: { } watch } => Last(moments, moment => moment.WatchId == watch),
            { Operations.Count: > 0 } => Last(moments, moment => IsEnd(moment, violation)),
            _ => -1,
        };
    }

    private static bool IsEnd(Moment moment, Violation violation) =>
        moment.Kind is MomentKind.Call or MomentKind.Answer && violation.Operations.Contains(moment.Operation);

    private static int Last(IReadOnlyList<Moment> moments, Func<Moment, bool> matches)
    {
        for (var i = moments.Count - 1; i >= 0; i--)
        {
            if (matches(moments[i]))
            {
                return i;
            }
        }

        return -1;
    }
}
