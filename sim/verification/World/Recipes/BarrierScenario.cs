using Vigil.Client.Concurrency;
using Vigil.Sim.Testing;

namespace Vigil.Sim.World.Recipes;

/// <summary>Tests the barrier: a closed one lets no worker pass, and an opened one lets all pass.</summary>
internal sealed class BarrierScenario(SimWorld world) : IRecipeScenario
{
    private const string Name = "r/barrier";

    private bool _isClosed;
    private bool _isOpening;

    public Task WorkAsync(RecipeWorker worker) => worker.RepeatAsync(
        times: 1, session => worker.Number == 0 ? KeepAsync(worker, session) : PassAsync(worker, session));

    public void Check(StoreReader store)
    {
        if (store.Read(Name) is not null)
        {
            world.Fail("Released", "the barrier was opened, but is closed");
        }
    }

    private async Task KeepAsync(RecipeWorker worker, Session session)
    {
        var barrier = new DistributedBarrier(session, worker.Shared(Name));
        if (!_isOpening)
        {
            await barrier.CloseAsync(CancellationToken.None);
            _isClosed = true;
            world.Check(!await barrier.CloseAsync(CancellationToken.None), "A closed barrier was closed again.");
            await worker.RestAsync(5);
        }

        _isOpening = true;
        await barrier.OpenAsync(CancellationToken.None);
    }

    private async Task PassAsync(RecipeWorker worker, Session session)
    {
        while (!_isClosed)
        {
            await worker.RestAsync(2);
            await Task.Yield();
        }

        await worker.RestAsync(5);
        await new DistributedBarrier(session, worker.Shared(Name)).WaitAsync(CancellationToken.None);
        world.Reach(RecipeTest.Used);
        if (!_isOpening)
        {
            world.Fail("Exclusive", $"{worker.Name} passed a closed barrier");
        }
    }
}
