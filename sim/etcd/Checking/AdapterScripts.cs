using Vigil.Sim.Harness.Workloads;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Etcd;

/// <summary>Generates the steps of the clients of an <see cref="IEtcdAdapter"/>.</summary>
internal static class AdapterScripts
{
    private const string PropertySite = "property";
    private const int FormerClients = 3;
    private const int FormerCalls = 10;
    private const int FormerKeys = 3;

    /// <summary>Returns the steps of each client, from the generators of Vigil's three properties.</summary>
    public static IEnumerable<ScriptStep?>[] Generate(SimWorld world) => world.ScheduleLacks(PropertySite)
        ? [.. Enumerable.Range(0, FormerClients).Select(client => RepeatFormer(world, AdapterCaller.NameOf(client)))]
        : [.. DenseGenerators.Scopes[""](world.Scheduler.Choices).Clients.Select(static client => client.Steps)];

    /// <summary>Makes the choices of a schedule of 1effb062, in its order. Null is a step without a call.</summary>
    private static IEnumerable<ScriptStep?> RepeatFormer(SimWorld world, string client)
    {
        const int Kinds = 9, WatchKind = 6;
        for (var index = 0; index < FormerCalls; index++)
        {
            var site = $"{client}.call{index}";
            var kind = index == 0 && world.Choose($"{site}.watch", 4) > 0 ? WatchKind : world.Choose(site, Kinds);
            var (key, age) = (world.Choose($"{site}.key", FormerKeys), world.Choose($"{site}.age", 4));
            var list = new GetStep(0, FormerKeys, Back: 0, Limit: 0);
            yield return kind switch
            {
                0 => null,
                2 => new DeleteStep(key, 1, PrevKv: false),
                3 => list,
                4 => list with { Number = ReadNumber.Revision, Value = age },
                5 => new CompactStep(age),
                WatchKind => new WatchStep(0, FormerKeys, age),
                _ => new PutStep(key, PrevKv: false),
            };
        }
    }
}
