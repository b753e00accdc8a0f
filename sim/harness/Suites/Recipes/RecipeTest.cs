using Vigil.Sim.Harness.Clusters;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Harness.Suites.Recipes;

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
        var cluster = await VigilCluster.StartAsync(world, drifts: true);
        IRecipeScenario scenario = kind switch
        {
            RecipeKind.Queue => new QueueScenario(world, cluster),
            RecipeKind.Barrier => new BarrierScenario(world, cluster),
            RecipeKind.Stm => new StmScenario(world),
            RecipeKind.Cache => new CacheScenario(world, cluster),
            _ => new OwnershipScenario(world, cluster, kind),
        };
        await cluster.RunClientsAsync(2 + world.Choose("workers", 3), (process, number) => Task.WhenAll(
            scenario.WorkAsync(new RecipeWorker(world, cluster, process, number)),
            cluster.IsCalm ? Task.CompletedTask : DisconnectAsync(world, cluster, process)));
        await cluster.CheckAtRestAsync();
        foreach (var store in cluster.Stores.Select(static store => new StoreReader(store)))
        {
            world.Check(store.ReadAll("vigil.sessions/").Count == 0, "All sessions have ended, but a journal remains.");
            scenario.Check(store);
        }
    }

    /// <summary>
    /// Cuts a worker off as random faults rarely do: after answers that came late, with answers on their way, and while
    /// the history that it needs is compacted.
    /// </summary>
    private static async Task DisconnectAsync(SimWorld world, VigilCluster cluster, MachineProcess worker)
    {
        var second = TimeSpan.FromSeconds(1);
        foreach (var _ in world.Repeat("disconnect", world.Choose("disconnects", 4)))
        {
            await worker.Delay(world.Choose("connected for", 6) * second);
            if (world.Choose("slow", 2) == 1)
            {
                Slow(2 * second);
                await worker.Delay((1 + world.Choose("slow for", 5)) * second);
                Slow(TimeSpan.Zero);
            }

            cluster.CutOff(worker.Name, isCutOff: true);
            var losesSession = world.Choose("loses session", 4) == 3;
            await worker.Delay((losesSession ? 10 : world.Choose("cut off for", 4)) * second);
            await cluster.CompactAsync();
            cluster.CutOff(worker.Name, isCutOff: false);
        }

        void Slow(TimeSpan by)
        {
            foreach (var member in cluster.Names)
            {
                world.Slow(member, worker.Name, by);
            }
        }
    }
}
