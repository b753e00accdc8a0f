using Vigil.Sim.Engine;

namespace Vigil.Sim.Harness;

/// <summary>Draws the faults that some <see cref="FaultOptions"/> allow.</summary>
internal static class FaultDraws
{
    /// <summary>The maximum number of points of a workload.</summary>
    public const int Points = 3;

    /// <summary>The exclusive maximum of <see cref="Point.Step"/>.</summary>
    public const int PointStepsMax = 1 << StepBits;

    private const int StepBits = 12;

    /// <summary>The beginning of the names of a point's choice sites.</summary>
    public static string SitesOf(int point) => $"at{point}.";

    /// <summary>Draws how fast a clock runs.</summary>
    public static int DrawDrift(this FaultOptions options, WorkloadRandom random) =>
        options.MaxDrift > 0 && random.Chance("drift", 20)
            ? random.Between("drift by", -options.MaxDrift, options.MaxDrift)
            : 0;

    /// <summary>Draws which kinds of faults are possible, and then the faults.</summary>
    public static List<FaultStep> Draw(this FaultOptions options, WorkloadRandom random, int clients, int members)
    {
        List<FaultKind> kinds =
            [.. options.Kinds.Where(_ => options.StepsMax > 0 && random.Includes("kind of fault", options.OnPercent))];
        return WorkloadRandom.Times(
            kinds is [] ? 0 : random.Between("faults", options.StepsMin, options.StepsMax),
            () => DrawOne(options, random, random.OneOf("fault", kinds), clients, members));
    }

    /// <summary>Draws what happens at points: work stalls there, while a fault strikes and requests arrive.</summary>
    /// <param name="options">The faults that may occur.</param>
    /// <param name="random">Makes the choices.</param>
    /// <param name="percent">The chance of each point.</param>
    /// <param name="clients">The number of clients.</param>
    /// <param name="members">The number of members; 0 for a server in memory.</param>
    /// <param name="request">Draws the step of a request, or null to repeat one; null for no requests.</param>
    public static List<FaultStep> DrawAtPoints(
        this FaultOptions options,
        WorkloadRandom random,
        int percent,
        int clients,
        int members,
        Func<WorkloadRandom, ScriptStep?>? request)
    {
        var faults = new List<FaultStep>();

        // An intruder needs the messages from the beginning.
        FaultKind[] kinds = [.. options.Kinds.Where(static kind => kind != FaultKind.HostilePeer)];
        for (var point = 0; point < Points && options.StepsMax > 0; point++)
        {
            var its = random.Within(SitesOf(point));
            if (its.Chance(Feature.Points.Site, percent))
            {
                // Every order of magnitude is as likely, so work that rarely runs has its share.
                var at = new Point(
                    its.Below("work", Lane.Kinds), its.Below("nth", PointStepsMax) >> its.Below("scale", StepBits + 1));
                faults.AddRange(DrawAt(its).Select(fault => fault with { At = at }));
            }
        }

        return faults;

        IEnumerable<FaultStep> DrawAt(WorkloadRandom its)
        {
            if (its.Chance("stalls", 75))
            {
                var kind = its.Chance("woken", 50) ? FaultKind.StallWoken : FaultKind.Stall;
                yield return new FaultStep(kind, 0, 0, its.OneOf("stalls for", [1, 100, 700, 3_000]));
            }

            if (kinds.Length > 0 && its.Chance("strikes", 50))
            {
                var fault = DrawOne(options, its, its.OneOf("fault", kinds), clients, members);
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

    /// <summary>Draws the victim, the start and the duration of a fault.</summary>
    public static FaultStep DrawOne(
        this FaultOptions options, WorkloadRandom random, FaultKind kind, int clients, int members)
    {
        var waits = random.OneOf("waits", options.WaitsMs);
        var member = members == 0 ? 0
            : random.Chance("leader", options.LeaderPercent) ? FaultStep.Leader
            : random.Below("member", members);
        var isOfServer = kind is FaultKind.Pause or FaultKind.SlowProcess or FaultKind.ClockJump
            && random.Chance("server", options.ServerPercent);
        var victim = isOfServer ? FaultStep.Server : random.Below("victim", clients);
        var after = random.Below("after", options.MaxAfter);
        var lastsMs = kind == FaultKind.ClockJump
            ? random.OneOf("jumps", options.JumpsMs) * (random.Chance("back", 50) ? -1 : 1)
            : random.OneOf("lasts", options.DurationsMs);
        return new FaultStep(kind, victim, after, lastsMs)
        {
            Overlaps = kind != FaultKind.ClockJump && random.Chance("overlaps", options.OverlapPercent),
            Member = member,
            WaitsMs = waits,
        };
    }
}
