using Vigil.Sim.Etcd;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Suites;

/// <summary>
/// Tests the client library's recipes: several workers use one recipe together while machines, disks, clocks and the
/// network fail.
/// </summary>
internal static class RecipeTest
{
    /// <summary>The mark that a worker completed the operation that its recipe is for.</summary>
    public const string Used = nameof(Used);

    /// <summary>Without faults, a worker gets what is free within this time.</summary>
    public static readonly TimeSpan Soon = TimeSpan.FromSeconds(3);

    /// <summary>Runs one execution of any recipe.</summary>
    public static Task RunAsync(SimWorld world) =>
        RunAsync(world, (RecipeKind)world.Choose("recipe", Enum.GetValues<RecipeKind>().Length));

    /// <summary>Runs one execution of a recipe.</summary>
    public static async Task RunAsync(SimWorld world, RecipeKind kind)
    {
        var consumers = await ConsumerCluster.StartAsync(world, drifts: true);
        var (etcd, cluster) = consumers;
        IRecipeScenario scenario = kind switch
        {
            RecipeKind.Queue => new QueueScenario(world, cluster),
            RecipeKind.Barrier => new BarrierScenario(world, cluster),
            RecipeKind.Stm => new StmScenario(world),
            RecipeKind.Cache => new CacheScenario(etcd, cluster),
            _ => new OwnershipScenario(world, cluster, kind),
        };
        var isCache = kind == RecipeKind.Cache;
        await consumers.RunClientsAsync(
            isCache ? 1 : 2 + world.Choose("workers", 3),
            (process, number) => scenario.WorkAsync(new RecipeWorker(world, cluster, process, number)),
            isCache ? EtcdScript.Generate(world, RecipeWorker.Namespace + CacheScenario.Prefix) : null);
        await cluster.CheckAtRestAsync();
        consumers.CheckContents(RecipeWorker.Namespace);
        var store = new StoreReader(etcd);
        world.Check(store.ReadAll("vigil.sessions/").Count == 0, "All sessions have ended, but a journal remains.");
        world.Check(
            store.Events("").GroupBy(static change => change.Key).All(static changes =>
                changes.First().Value != RecipeWorker.Neighbor || changes.Last().Value == RecipeWorker.Neighbor),
            "A recipe has changed a key that is not its own.");
        scenario.Check(store);
    }
}
