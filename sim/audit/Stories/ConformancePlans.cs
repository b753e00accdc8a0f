using Vigil.Sim.Engine;
using Vigil.Sim.Etcd;
using Vigil.Sim.Harness;

namespace Vigil.Sim.Audit;

/// <summary>Brings the workloads and the features of the conformance check to real servers.</summary>
internal static class ConformancePlans
{
    /// <summary>One case takes milliseconds, so a round joins several.</summary>
    private const int Cases = 12;
    private const int Clients = 3;
    private const int MaxSleepMs = 300;

    /// <summary>Draws the scripts of a round from the cases of the guarantees.</summary>
    public static IEnumerable<AuditClient> Draw(StoryRandom random, int members)
    {
        var choices = new ChoiceStream(new RandomWalk((ulong)random.Next(int.MaxValue)));
        var cases = WorkloadRandom.Times(Cases, () => Guarantee.All[random.Next(Guarantee.All.Count)].Draw(choices));

        // Only a round without leases can omit the values of a read.
        var features = random.Chance(50) ? AdapterFeatures.All : AdapterFeatures.All & ~AdapterFeatures.Leases;
        var narrowing = new Narrowing(new Support(features), hasGrants: true);
        var scripts = cases.SelectMany(one => narrowing.Apply(one).Clients).ToList();
        return Enumerable.Range(0, Clients).Select(number => new AuditClient(
            [.. scripts.Where((_, index) => index % Clients == number).SelectMany(one => one.Steps).Select(ToStep)])
        {
            First = number % members,
        });

        static AuditStep ToStep(ScriptStep step) =>
            new(step is SleepStep sleep ? new SleepStep(Math.Min(sleep.Ms, MaxSleepMs)) : step);
    }

    /// <summary>Replaces each step with the nearest steps that a server supports.</summary>
    public static AuditPlan Narrow(AuditPlan story, Support support)
    {
        var narrowing = new Narrowing(
            support, hasGrants: story.Clients.Any(static one => one.Steps.Any(static step => step.Do is GrantStep)));
        return story with { Clients = [.. story.Clients.Select(one => one with { Steps = [.. Narrowed(one)] })] };

        IEnumerable<AuditStep> Narrowed(AuditClient client) =>
            client.Steps.SelectMany(step => narrowing.Apply(step.Do), (step, narrowed) => step with { Do = narrowed });
    }
}
