using Vigil.Sim.Engine.Scheduling;

namespace Vigil.Sim.Harness.Workloads.Faults;

/// <summary>Draws what happens at points: work stalls there, while a fault strikes and requests arrive.</summary>
internal static class PointFaults
{
    /// <summary>The maximum number of points of a workload.</summary>
    public const int Count = 3;

    /// <summary>The exclusive maximum of <see cref="Point.Step"/>.</summary>
    public const int StepsMax = 1 << StepBits;

    private const int StepBits = 12;

    private static readonly int[] Stalls = [1, 100, 700, 3_000];

    /// <summary>The beginning of the names of a point's choice sites.</summary>
    public static string SitesOf(int point) => $"at{point}.";

    /// <summary>Draws the faults of all points.</summary>
    /// <param name="draw">Makes the choices.</param>
    /// <param name="percent">The chance of each point.</param>
    /// <param name="options">The faults that may occur.</param>
    /// <param name="clients">The number of clients.</param>
    /// <param name="members">The number of members; 0 for a server in memory.</param>
    /// <param name="request">Draws the step of a request, or null to repeat one; null for no requests.</param>
    public static List<FaultStep> Draw(
        WorkloadRandom draw,
        int percent,
        FaultOptions options,
        int clients,
        int members,
        Func<WorkloadRandom, ScriptStep?>? request)
    {
        var faults = new List<FaultStep>();

        // An intruder needs the messages from the beginning.
        FaultKind[] kinds = [.. options.Kinds.Where(static kind => kind != FaultKind.HostilePeer)];
        for (var point = 0; point < Count && options.StepsMax > 0; point++)
        {
            var its = draw.Within(SitesOf(point));
            if (its.Chance("on", percent))
            {
                // Every order of magnitude is as likely, so work that rarely runs has its share.
                var at = new Point(
                    its.Below("work", Lane.Kinds), its.Below("nth", StepsMax) >> its.Below("scale", StepBits + 1));
                faults.AddRange(DrawAt(its).Select(fault => fault with { At = at }));
            }
        }

        return faults;

        IEnumerable<FaultStep> DrawAt(WorkloadRandom its)
        {
            if (its.Chance("stalls", 75))
            {
                var kind = its.Chance("woken", 50) ? FaultKind.StallWoken : FaultKind.Stall;
                yield return new FaultStep(kind, 0, 0, its.OneOf("stalls for", Stalls));
            }

            if (kinds.Length > 0 && its.Chance("strikes", 50))
            {
                var fault = WorkloadGenerator.DrawFault(its, options, its.OneOf("fault", kinds), clients, members);
                yield return fault with
                {
                    Member = its.Chance("elsewhere", 30) ? fault.Member : FaultStep.AtPoint,
                    After = 0,
                    WaitsMs = 0,
                    Overlaps = false,
                };
            }

            for (var left = request is null ? 0 : its.Below("requests", 4); left > 0; left--)
            {
                yield return new FaultStep(FaultKind.Request, its.Below("client", clients), 0, 0)
                {
                    Request = request?.Invoke(its),
                };
            }
        }
    }
}
