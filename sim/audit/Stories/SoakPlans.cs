using static Vigil.Sim.Audit.AuditFault;

namespace Vigil.Sim.Audit;

/// <summary>Draws the stories of <see cref="Focus.Soak"/>.</summary>
internal static class SoakPlans
{
    private const int Clients = 5;

    /// <summary>About the time that a cluster needs for one fault. A single member needs about a second.</summary>
    private const int SecondsPerFault = 4;

    /// <summary>The faults of a cluster, in turn, so that a short round covers all of them.</summary>
    private static readonly (AuditFaultKind Kind, int Member)[] OfCluster =
    [
        (AuditFaultKind.Kill, Leader), (AuditFaultKind.Kill, Follower), (AuditFaultKind.Pause, Leader),
        (AuditFaultKind.KillAll, 0), (AuditFaultKind.Kill, Leader), (AuditFaultKind.Pause, Follower),
        (AuditFaultKind.KillTwice, Follower),
    ];

    /// <summary>Draws the story of one round.</summary>
    /// <param name="random">The source of random numbers.</param>
    /// <param name="members">The number of members; 0 for three.</param>
    /// <param name="seconds">The approximate duration; 0 for the time that all faults of a cluster need.</param>
    public static AuditPlan Draw(StoryRandom random, int members, int seconds)
    {
        members = members > 0 ? members : 3;
        seconds = seconds > 0 ? seconds : OfCluster.Length * SecondsPerFault;
        var steps = new StepGenerator(random, Focus.Soak, seconds);
        var clients = Enumerable.Range(0, Clients).Select(i => new AuditClient(steps.SoakScript())
        {
            First = i % members,
            RequiresLeader = i % 3 == 1,
            MergesWatches = i % 4 == 3,
        });
        var faults = members == 1
            ? Enumerable.Range(0, seconds).Select(_ => DrawForOne(random))
            : Enumerable.Range(0, Math.Max(1, seconds / SecondsPerFault)).Select(i => DrawForCluster(random, i));
        return new AuditPlan(members, [.. clients], [.. faults])
        {
            Settings = new SortedDictionary<Setting, int> { [Setting.ProgressMs] = 500 },
            IsSoak = true,
        };
    }

    private static AuditFault DrawForOne(StoryRandom random) => random.Chance(10)
        ? new(AuditFaultKind.KillTwice, Member: 0, AtMs: random.Next(60), LastsMs: random.Next(500))
        : new(AuditFaultKind.Kill, Member: 0, AtMs: random.Next(60), LastsMs: 0);

    private static AuditFault DrawForCluster(StoryRandom random, int number)
    {
        var (kind, member) = OfCluster[number % OfCluster.Length];
        return new AuditFault(kind, member, AtMs: random.Next(1_200), LastsMs: kind switch
        {
            AuditFaultKind.Pause => random.Next(1_000, 4_000),
            AuditFaultKind.KillTwice => random.Next(500),

            // Either the others continue without the member for a while, or it returns before they notice.
            AuditFaultKind.Kill when random.Chance(67) => random.Next(2_500),
            _ => 0,
        });
    }
}
