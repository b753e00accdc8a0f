using Vigil.Api;
using Vigil.Properties.Support;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Suites;
using Vigil.Sim.Testing;
using Xunit;

namespace Vigil.Properties.Locks;

/// <summary>The client library's recipes keep their guarantees whatever fails.</summary>
public sealed class RecipeProperties
{
    [Fact]
    [Trait("Category", "Long")]
    public void Recipes_keep_their_guarantees() =>
        SuiteCatalog.Recipes.Check(600).MustReach(RecipeTest.Used, perExecution: 1);

    [Theory]
    [Trait("Category", "Long")]
    [InlineData(nameof(RecipeKind.Mutex))]
    [InlineData(nameof(RecipeKind.Election))]
    [InlineData(nameof(RecipeKind.ReaderWriterLock))]
    [InlineData(nameof(RecipeKind.Semaphore))]
    [InlineData(nameof(RecipeKind.Queue))]
    [InlineData(nameof(RecipeKind.Barrier))]
    [InlineData(nameof(RecipeKind.Stm))]
    [InlineData(nameof(RecipeKind.Cache))]
    public void Each_recipe_keeps_its_guarantees(string kind) =>
        SuiteCatalog.Recipes.Check(600, kind).MustReach(RecipeTest.Used, perExecution: 1);

    /// <summary>Otherwise a shrunk failure may show a session that revokes the lease of another.</summary>
    [Fact]
    public void The_simplest_choices_give_no_lease_the_ID_of_an_earlier_one()
    {
        var ids = new HashSet<long>();
        var report = TestExecution.Run(
            GrantAndRevokeAsync, new ReplayChooser([], isStrict: false), TestBounds.Of(VigilCluster.Options), null);
        Assert.Null(report.Broken);
        Assert.Equal(3, ids.Count);

        async Task GrantAndRevokeAsync(SimWorld world)
        {
            var cluster = await VigilCluster.StartAsync(world);
            var leases = new Lease.LeaseClient(world.Network.Connect(world.Test, cluster.Names[0]));
            for (var i = 0; i < 3; i++)
            {
                var lease = await leases.LeaseGrantAsync(new LeaseGrantRequest { TTL = 60 });
                ids.Add(lease.ID);
                await leases.LeaseRevokeAsync(new LeaseRevokeRequest { ID = lease.ID });
            }
        }
    }
}
