using Vigil.Properties.Support;
using Vigil.Sim.Harness.Suites.Recipes;
using Vigil.Sim.Testing;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Properties.Locks;

/// <summary>The client library's recipes keep their guarantees whatever fails.</summary>
public sealed class RecipeLaws
{
    [Fact]
    [Trait("Category", "Slow")]
    public void Recipes_keep_their_guarantees() =>
        Simulation.Check(RecipeTest.RunAsync, Budget.For(200)).MustReach(RecipeTest.Used, perExecution: 1);

    [Fact]
    [Trait("Category", "Long")]
    public void Recipes_keep_their_guarantees_in_a_long_search() =>
        Simulation.Check(RecipeTest.RunAsync, Budget.For(600)).MustReach(RecipeTest.Used, perExecution: 1);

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
    public void Each_recipe_keeps_its_guarantees(string kind) => Simulation
        .Check(world => RecipeTest.RunAsync(world, Enum.Parse<RecipeKind>(kind)), Budget.For(600))
        .MustReach(RecipeTest.Used, perExecution: 1);
}
