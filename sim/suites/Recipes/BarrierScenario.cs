using Vigil.Client.Concurrency;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Suites;

/// <summary>Tests the barrier: a closed one lets no worker pass, and an opened one lets all pass.</summary>
internal sealed class BarrierScenario(SimWorld world, VigilCluster cluster) : IRecipeScenario
{
    private const string Name = "r/barrier";

    /// <summary>Since when each worker has been waiting.</summary>
    private readonly SortedDictionary<int, TimeSpan> _waiting = [];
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
        if (cluster.IsCalm && world.Choose("closes again", 2) == 1)
        {
            await OpenBrieflyAsync(session, worker.Shared(Name));
        }

        await barrier.OpenAsync(CancellationToken.None);
    }

    /// <summary>Opens the barrier and closes it at once, which releases those who were waiting.</summary>
    private async Task OpenBrieflyAsync(Session session, string name)
    {
        var (barrier, waitedBefore) = (new DistributedBarrier(session, name), cluster.Now - TimeSpan.FromSeconds(1));
        await Task.WhenAll(barrier.OpenAsync(CancellationToken.None), barrier.CloseAsync(CancellationToken.None));
        await world.Delay(RecipeTest.Soon);
        if (_waiting.Values.Any(since => since <= waitedBefore))
        {
            world.Fail(VigilCluster.Progress, "a barrier was opened, but a worker that waited for that still waits");
        }
    }

    private async Task PassAsync(RecipeWorker worker, Session session)
    {
        while (!_isClosed)
        {
            await worker.RestAsync(2);
            await world.Delay(TimeSpan.FromMilliseconds(1));
        }

        await worker.RestAsync(5);
        _waiting[worker.Number] = cluster.Now;
        await new DistributedBarrier(session, worker.Shared(Name)).WaitAsync(CancellationToken.None);
        _waiting.Remove(worker.Number);
        world.Reach(RecipeTest.Used);
        if (!_isOpening)
        {
            world.Fail("Exclusive", $"{worker.Name} passed a closed barrier");
        }
    }
}
