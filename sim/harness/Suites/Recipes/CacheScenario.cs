using Grpc.Core;
using Vigil.Api;
using Vigil.Client;
using Vigil.Client.Caching;
using Vigil.Sim.Engine.Choices;
using Vigil.Sim.Harness.Checks;
using Vigil.Sim.Harness.Clusters;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Harness.Suites.Recipes;

/// <summary>
/// Tests the cache: its contents match the store at its revision, and it reaches every revision even if history is
/// compacted in the meantime.
/// </summary>
internal sealed class CacheScenario(SimWorld world, VigilCluster cluster) : IRecipeScenario
{
    private const int MaxKeys = 3;

    private long _written;

    public async Task WorkAsync(RecipeWorker worker)
    {
        if (worker.Number > 0)
        {
            await WriteAsync(worker);
            return;
        }

        var range = KeySelector.Prefix(worker.Shared("c/"));
        await using var cache = await worker.RepeatAsync(() => OpenAsync(worker, range));
        var revisions = new StreamCheck<long>(world, "a cache", mayRepeat: true);
        foreach (var _ in world.Repeat("read", 2 + world.Choose("reads", 5)))
        {
            // Random faults rarely cut a worker off long enough for the history that it needs to be compacted.
            var isCutOff = world.Choose("cut off", 2) == 1;
            cluster.CutOff(worker.Name, isCutOff);
            await worker.RestAsync(10);
            cluster.CutOff(worker.Name, isCutOff: false);
            var wanted = _written;
            var view = await cache.WaitForAsync(wanted, CancellationToken.None);
            if (view.Revision < wanted)
            {
                world.Fail("Current", $"a cache is at {view.Revision}, but should be at {wanted}");
            }

            revisions.Add(view.Revision);
            revisions.Add(cache.Current.Revision);
            await CompareAsync(worker, range, view);
        }
    }

    public void Check(StoreReader store)
    {
        // All checks were made while it was running.
    }

    /// <summary>A caller that is cut off stays so until it gives up, so its token must end the call.</summary>
    private async Task<RangeCache> OpenAsync(RecipeWorker worker, KeySelector range)
    {
        cluster.CutOff(worker.Name, isCutOff: world.Choose("cut off at first", 2) == 1);
        using var timeout = worker.Timeout(3);
        try
        {
            return await RangeCache.OpenAsync(worker.Client, range, timeout.Token);
        }
        catch (OperationCanceledException) when (timeout.IsCancellationRequested)
        {
            // The second attempt has no time limit.
        }
        finally
        {
            cluster.CutOff(worker.Name, isCutOff: false);
        }

        return await RangeCache.OpenAsync(worker.Client, range, CancellationToken.None);
    }

    private async Task WriteAsync(RecipeWorker worker)
    {
        var writes = 3 + world.Choose("writes", 8);
        foreach (var index in world.Repeat("write", writes))
        {
            var left = writes - index;
            var key = worker.Shared($"c/{world.Choose("key", MaxKeys)}");
            var deleted = world.Scheduler.Choices.Chance(ChoiceKind.Addition, "deletes all", 50)
                ? KeySelector.Prefix(worker.Shared("c/"))
                : key;
            try
            {
                var revision = world.Choose("kind of write", 4) switch
                {
                    0 => (await worker.Client.DeleteAsync(deleted, CancellationToken.None)).Header.Revision,
                    1 => await CompactAsync(worker),
                    _ => (await worker.Client.PutAsync(key, $"{left}", CancellationToken.None)).Header.Revision,
                };
                _written = Math.Max(_written, revision);
            }
            catch (Exception e) when (RecipeWorker.IsPassing(e))
            {
                // The write may have been applied.
            }

            await worker.RestAsync(3);
        }
    }

    private async Task<long> CompactAsync(RecipeWorker worker)
    {
        try
        {
            await worker.Client.CompactAsync(_written, CancellationToken.None);
        }
        catch (RpcException e) when (EtcdErrors.Compacted.Is(e))
        {
            // Another worker did it.
        }

        return _written;
    }

    private async Task CompareAsync(RecipeWorker worker, KeySelector range, RangeView view)
    {
        try
        {
            var stored = await worker.RepeatAsync(() => worker.Client.GetAsync(
                new RangeRequest { Key = range.Key, RangeEnd = range.RangeEnd, Revision = view.Revision },
                CancellationToken.None));
            world.Reach(RecipeTest.Used);
            if (!stored.Kvs.SequenceEqual(view.Kvs) || view.Count != stored.Count
                || stored.Kvs.Any(kv => !kv.Equals(view.Find(kv.Key.ToStringUtf8()))))
            {
                world.Fail(
                    "SameRange", $"at {view.Revision} the cache has {Text(view.Kvs)}, the store {Text(stored.Kvs)}");
            }
        }
        catch (RpcException e) when (EtcdErrors.Compacted.Is(e))
        {
            // The revision was compacted, so its contents can't be checked any more.
        }
    }

    private static string Text(IEnumerable<KeyValue> kvs) => kvs.ToText();
}
