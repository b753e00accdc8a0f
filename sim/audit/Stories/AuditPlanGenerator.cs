using Vigil.Sim.Harness;

namespace Vigil.Sim.Audit;

/// <summary>Draws the stories of an audit. Equal seeds draw equal stories.</summary>
internal static class AuditPlanGenerator
{
    private static readonly Focus[] Each =
        [Focus.Watch, Focus.Progress, Focus.Compaction, Focus.Lease, Focus.Members, Focus.Conformance];

    private const int ShortSeconds = 3;

    /// <summary>Long enough for an election, for a lease to expire after it, and for a log compaction.</summary>
    private const int LongSeconds = 7;

    /// <summary>Draws the story of one round.</summary>
    /// <param name="seed">The seed of the audit.</param>
    /// <param name="round">The number of the round.</param>
    /// <param name="members">The number of members; 0 to draw it.</param>
    /// <param name="focus">The area to focus on.</param>
    /// <param name="seconds">The approximate duration of the clients' scripts; 0 to choose it by the focus.</param>
    /// <param name="isOurs">Whether the audit owns the processes and may kill and stop them.</param>
    public static AuditPlan Draw(int seed, int round, int members, Focus focus, int seconds, bool isOurs)
    {
        var random = new StoryRandom(unchecked(((ulong)seed * 1_000_003) + (ulong)round));
        var title = $"seed {seed}, round {round}";
        if (focus == Focus.Soak)
        {
            return isOurs
                ? SoakPlans.Draw(random, members, seconds) with { Title = $"{title}, {focus}" }
                : throw new AuditException("--focus soak kills members, so it can't be used with --endpoints.");
        }

        if (focus == Focus.Any)
        {
            focus = Each[random.Next(Each.Length)];
        }

        if (members == 0)
        {
            members = focus == Focus.Members || random.Next(3) == 0 ? 3 : 1;
        }

        if (seconds == 0)
        {
            seconds = members > 1 && focus is (Focus.Lease or Focus.Members) ? LongSeconds : ShortSeconds;
        }

        var steps = new StepGenerator(random, focus, seconds);
        var clients = Enumerable.Range(0, random.Next(1, 6)).Select(i => Client(random, steps, members, seconds, i));
        var settings = new SortedDictionary<Setting, int> { [Setting.ProgressMs] = 500 };
        if (random.Next(2) == 0)
        {
            settings[Setting.CompactionBatch] = random.Next(3) == 0 ? random.Next(3, 60) : random.Next(1, 3);
        }

        if (members > 1 && random.Next(3) > 0)
        {
            settings[Setting.SnapshotCount] = random.Next(10, 500);
        }

        AuditClient[] drawn = [.. focus == Focus.Conformance ? ConformancePlans.Draw(random, members) : clients];
        if (focus == Focus.Lease && random.Next(2) == 0)
        {
            // Add continuous writes: a leader without work can't be late with it.
            var writes = new AuditStep(steps.Plain()) { Times = random.Next(50, 500), PauseMs = random.Next(5, 100) };
            drawn = [.. drawn, new AuditClient([writes])];
        }
        else if (focus == Focus.Members && random.Next(2) == 0)
        {
            // Write so much that a member that was away finds the log compacted.
            drawn = [.. drawn, new AuditClient([steps.Rest(), steps.Many(5_000, 9_000) with { AtOnce = 48 }])];
        }

        var faults = new FaultGenerator(random, members, drawn, focus, seconds, isOurs).Draw();
        return new AuditPlan(members, drawn, [.. faults])
        {
            Settings = settings,
            SecondsMax = focus == Focus.Members ? 3 * seconds : 2 * seconds,
            Title = $"{title}, {focus}",
        };
    }

    private static AuditClient Client(StoryRandom random, StepGenerator steps, int members, int seconds, int number)
    {
        var count = random.Next(4, 12 * Math.Max(1, seconds));
        var drawn = Enumerable.Range(0, count).SelectMany(_ => steps.Next());
        return new AuditClient([.. drawn.Select(step => Paced(random, step))])
        {
            First = members > 1 && random.Chance(20) ? AuditFault.Follower : number % members,
            RequiresLeader = random.Next(5) == 0,
            KnowsOne = members > 1 && random.Next(3) == 0,
        };
    }

    private static AuditStep Paced(StoryRandom random, AuditStep step) =>
        step is { Times: 1, Do: PutStep or GetStep or DeleteStep } ? step with { PauseMs = random.Next(25) } : step;
}
