namespace Vigil.Sim.Suites;

/// <summary>A test of one recipe: what its workers do, and what must hold.</summary>
internal interface IRecipeScenario
{
    /// <summary>Runs one worker.</summary>
    Task WorkAsync(RecipeWorker worker);

    /// <summary>Checks the store after all workers have finished.</summary>
    void Check(StoreReader store);
}
