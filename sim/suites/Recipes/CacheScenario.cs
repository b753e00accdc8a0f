using Vigil.Client;
using Vigil.Client.Caching;
using Vigil.Sim.Etcd;
using Vigil.Sim.Harness;

namespace Vigil.Sim.Suites;

/// <summary>
/// Tests the cache: its contents match the store at its revision, and it reaches every revision even if history is
/// compacted in the meantime.
/// </summary>
internal sealed class CacheScenario(SimEtcd etcd, VigilCluster cluster) : IRecipeScenario
{
    /// <summary>The prefix of the cached keys, within the workers' namespace.</summary>
    public const string Prefix = "c/";

    public async Task WorkAsync(RecipeWorker worker)
    {
        var world = etcd.World;
        var range = KeySelector.Prefix(worker.Shared(Prefix));
        await using var cache = await worker.RepeatAsync(() => OpenAsync(worker, range));
        var revisions = new StreamCheck<long>(world, "a cache", mayRepeat: true);
        foreach (var _ in world.Repeat("read", 2 + world.Choose("reads", 5)))
        {
            await worker.RestAsync(10);
            var wanted = etcd.Revision;
            var view = await cache.WaitForAsync(wanted, CancellationToken.None);
            if (view.Revision < wanted)
            {
                world.Fail("Current", $"a cache is at {view.Revision}, but should be at {wanted}");
            }

            revisions.Add(view.Revision);
            revisions.Add(cache.Current.Revision);
            Compare(view, worker.Shared(Prefix));
        }
    }

    public void Check(StoreReader store)
    {
        // All checks were made while it was running.
    }

    /// <summary>A caller that is cut off stays so until it gives up, so its token must end the call.</summary>
    private async Task<RangeCache> OpenAsync(RecipeWorker worker, KeySelector range)
    {
        cluster.CutOff(worker.Name, isCutOff: etcd.World.Choose("cut off at first", 2) == 1);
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

    /// <summary>Compares a view with the last put of each key at the view's revision.</summary>
    private void Compare(RangeView view, string prefixInView)
    {
        const string Stored = RecipeWorker.Namespace + Prefix;
        var changes = etcd.Events(Stored).Where(change => change.Revision <= view.Revision).ToList();
        var expected = etcd.Contents(Stored, view.Revision).Keys
            .Select(key => changes.Last(change => change.Key == key) with { Key = prefixInView + key[Stored.Length..] })
            .ToList();
        var cached = view.Kvs.Select(
            static kv => new EtcdEvent(kv.Key.ToStringUtf8(), kv.Value.ToStringUtf8(), kv.ModRevision));
        etcd.World.Reach(RecipeTest.Used);
        if (!expected.SequenceEqual(cached) || view.Count != expected.Count
            || view.Kvs.Any(kv => !kv.Equals(view.Find(kv.Key.ToStringUtf8()))))
        {
            etcd.World.Fail(
                "SameRange",
                $"at {view.Revision} the cache has {view.Kvs.ToText()}, the store [{string.Join(", ", expected)}]");
        }
    }
}
