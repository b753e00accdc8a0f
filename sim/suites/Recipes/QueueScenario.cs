using System.Text;
using Vigil.Client.Concurrency;
using Vigil.Sim.Harness.Clusters;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Harness.Suites.Recipes;

/// <summary>
/// Tests the queue: each item is taken exactly once, in order, or is still there, except for one that a lost worker
/// was just taking.
/// </summary>
internal sealed class QueueScenario(SimWorld world, VigilCluster cluster) : IRecipeScenario
{
    private const string Name = "r/queue";

    private readonly SortedSet<string> _sent = new(StringComparer.Ordinal);

    /// <summary>The revision at which each item was added.</summary>
    private readonly SortedDictionary<string, long> _added = new(StringComparer.Ordinal);
    private readonly SortedSet<string> _taken = new(StringComparer.Ordinal);
    private int _losses;
    private TimeSpan _changed;

    public async Task WorkAsync(RecipeWorker worker)
    {
        await worker.PutNeighborAsync(Name);
        await worker.RepeatAsync(
            2 + world.Choose("times", 4),
            async session =>
            {
                await worker.RestAsync(3);
                await (world.Choose("takes", 2) == 1 ? TakeAsync(worker, session) : AddAsync(worker, session));
            },
            mayShare: true);
    }

    public void Check(StoreReader store)
    {
        var left = store.ReadAll(Name + "/");
        if (left.Count > left.Distinct().Count() || left.Any(item => _taken.Contains(item) || !_sent.Contains(item)))
        {
            world.Fail("ExactlyOnce", $"{string.Join(", ", left)} are left, {string.Join(", ", _taken)} were taken");
        }

        var missing = _added.Keys.Except(_taken).Except(left).ToArray();
        if (missing.Length > _losses)
        {
            world.Fail(
                "ExactlyOnce",
                $"No worker received {string.Join(" or ", missing.Select(static item => $"\"{item}\""))}, which the "
                + $"queue no longer has. Lost sessions explain at most {_losses} of the missing items.");
        }

        if (left is [var oldest, ..] && _added.TryGetValue(oldest, out var added)
            && _taken.FirstOrDefault(item => _added.GetValueOrDefault(item) > added) is { } newer)
        {
            world.Fail("FirstInFirstOut", $"{newer} was taken, but {oldest}, which was added before it, is left");
        }
    }

    private async Task AddAsync(RecipeWorker worker, Session session)
    {
        var item = $"item-{_sent.Count}";
        _sent.Add(item);
        var queue = new DistributedQueue(session, worker.Shared(Name));
        _added[item] = await queue.EnqueueAsync(Encoding.UTF8.GetBytes(item), CancellationToken.None);
        _changed = cluster.Now;
    }

    private async Task TakeAsync(RecipeWorker worker, Session session)
    {
        using var timeout = worker.Timeout(20);
        _changed = cluster.Now;
        try
        {
            var bytes = await new DistributedQueue(session, worker.Shared(Name)).DequeueAsync(timeout.Token);
            var item = Encoding.UTF8.GetString(bytes.Span);
            _changed = cluster.Now;
            world.Reach(RecipeTest.Used);
            if (!_taken.Add(item) || !_sent.Contains(item))
            {
                world.Fail("ExactlyOnce", $"{item} was taken more often than it was added");
            }
        }
        catch (OperationCanceledException)
        {
            if (cluster.IsCalm && cluster.Now - _changed > RecipeTest.Soon && !_taken.IsSupersetOf(_added.Keys))
            {
                world.Fail(VigilCluster.Progress, $"{worker.Name} received nothing, though the queue has an item");
            }
        }
        catch (SessionLostException)
        {
            _losses++;
            throw;
        }
    }
}
