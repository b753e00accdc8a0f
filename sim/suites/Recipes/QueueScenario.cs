using System.Text;
using Vigil.Client.Concurrency;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Suites;

/// <summary>
/// Tests the queue: each item is processed or is still there, whatever happens to its consumers. An item has one
/// consumer at a time, and is not delivered after its removal.
/// </summary>
internal sealed class QueueScenario(SimWorld world, VigilCluster cluster) : IRecipeScenario
{
    private const string Name = "r/queue";

    /// <summary>The number of keys that a consumer lists first. A longer queue is read in another way.</summary>
    private const int FirstListKeys = 16;

    private readonly SortedSet<string> _sent = new(StringComparer.Ordinal);

    /// <summary>The revision at which each item was added.</summary>
    private readonly SortedDictionary<string, long> _added = new(StringComparer.Ordinal);

    /// <summary>The session of the consumer that is working on each item.</summary>
    private readonly SortedDictionary<string, Session> _consumers = new(StringComparer.Ordinal);

    /// <summary>The items whose work was completed at least once.</summary>
    private readonly SortedSet<string> _processed = new(StringComparer.Ordinal);

    /// <summary>The items whose consumer was told that they were removed.</summary>
    private readonly SortedSet<string> _removed = new(StringComparer.Ordinal);

    /// <summary>The items that a consumer took while a rival may have been at work.</summary>
    private readonly SortedSet<string> _unordered = new(StringComparer.Ordinal);

    /// <summary>The calls of consumers that have begun, and those that have ended with their item.</summary>
    private (int Begun, int Ended) _calls;
    private TimeSpan _changed;

    public async Task WorkAsync(RecipeWorker worker)
    {
        await worker.PutNeighborAsync(Name);
        if (cluster.IsCalm && world.Runs("use a separate queue"))
        {
            await worker.RepeatAsync(times: 1, session => AddWhileWaitingAsync(worker, session));
            if (worker.Number == 1 && world.Choose("has a backlog", 4) == 3)
            {
                await worker.RepeatAsync(times: 1, session => DrainBacklogAsync(worker, session));
            }
        }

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
        var left = store.ReadAll(Name + "/").Where(static value => value.Length > 0).ToList();
        if (left.Count > left.Distinct().Count() || left.Any(item => _removed.Contains(item) || !_sent.Contains(item)))
        {
            world.Fail("ExactlyOnce", $"{string.Join(", ", left)} are left, {string.Join(", ", _removed)} were taken");
        }

        if (_added.Keys.Except(_processed).Except(left).FirstOrDefault() is { } missing)
        {
            world.Fail("ExactlyOnce", $"No worker processed \"{missing}\", which the queue no longer has.");
        }

        // A newer item can overtake an item while a consumer holds it, and when consumers collide.
        if (left is [var oldest, ..] && _added.TryGetValue(oldest, out var added) && !WasHeld(store, oldest)
            && _processed.Except(_unordered).FirstOrDefault(item => _added.GetValueOrDefault(item) > added)
                is { } newer)
        {
            world.Fail("FirstInFirstOut", $"{newer} was taken, but {oldest}, which was added before it, is left");
        }
    }

    private static bool WasHeld(StoreReader store, string item)
    {
        var changes = store.Events(Name + "/");
        var id = changes.First(change => change.Value == item).Key.Split('/')[^1];
        return changes.Any(change => change.Key.EndsWith($"held-{id}", StringComparison.Ordinal));
    }

    /// <summary>A consumer gets an item that arrives as it begins to wait, though nothing changes afterward.</summary>
    private async Task AddWhileWaitingAsync(RecipeWorker worker, Session session)
    {
        var queue = new DistributedQueue(session, worker.Shared($"r/own-{worker.Number}"));
        var waiting = queue.ProcessNextAsync(static (_, _) => Task.CompletedTask, CancellationToken.None);
        await world.Delay(TimeSpan.FromMilliseconds(world.Choose("arrives after", 4)));
        await queue.EnqueueAsync("item"u8.ToArray(), CancellationToken.None);
        await waiting;
    }

    /// <summary>
    /// Consumers that share one object take each item of a long queue once. A single consumer takes them in order.
    /// </summary>
    private async Task DrainBacklogAsync(RecipeWorker worker, Session session)
    {
        var queue = new DistributedQueue(session, worker.Shared("r/backlog"));
        List<long> added = [], taken = [];
        for (var count = FirstListKeys + 2 + world.Choose("backlog", 8); count > 0; count--)
        {
            added.Add(await queue.EnqueueAsync("item"u8.ToArray(), CancellationToken.None));
        }

        await AbandonNextAsync(queue);
        var consumers = new[] { 1, 3, FirstListKeys + 1 }[world.Choose("consumers of the backlog", 3)];
        await Task.WhenAll(Enumerable.Range(0, consumers).Select(async consumer =>
        {
            for (var item = consumer; item < added.Count; item += consumers)
            {
                await queue.ProcessNextAsync(TakeItemAsync, CancellationToken.None);
            }
        }));
        if (!added.SequenceEqual(consumers == 1 ? taken : taken.Order()))
        {
            world.Fail(
                added.SequenceEqual(taken.Order()) ? "FirstInFirstOut" : "ExactlyOnce",
                $"The items of revisions {string.Join(", ", added)} were taken as {string.Join(", ", taken)}.");
        }

        Task TakeItemAsync(QueueItem item, CancellationToken cancellationToken)
        {
            taken.Add(item.Revision);
            return world.Delay(TimeSpan.FromMilliseconds(500 * world.Choose("works", 3)));
        }
    }

    /// <summary>Cancels a consumer during its work. The item must keep its place, whatever the work throws.</summary>
    private async Task AbandonNextAsync(DistributedQueue queue)
    {
        using var abandoned = new CancellationTokenSource();

        // Some libraries, such as gRPC, have their own exception for a cancellation.
        var own = world.Choose("reports the cancellation", 2) == 0 ? null : new InvalidDataException();
        var processing = queue.ProcessNextAsync(
            (_, token) =>
            {
                abandoned.Cancel();
                return own is null ? Task.FromCanceled(token) : Task.FromException(own);
            },
            abandoned.Token);
        await Task.WhenAny(processing);
        world.Check(
            own is null ? processing.IsCanceled : processing.Exception?.InnerException == own,
            $"The call of a canceled consumer is {processing.Status}.");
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
        // Such a consumer has its own session, which ends in the middle of its work.
        var crashes = cluster.IsCalm && world.Choose("consumer crashes", 4) == 3;
        await using var doomed = crashes ? await worker.OpenSessionAsync() : null;
        session = doomed ?? session;
        using var timeout = worker.Timeout(20);
        _changed = cluster.Now;
        var (item, ended) = ("", _calls.Ended);
        _calls.Begun++;
        try
        {
            await new DistributedQueue(session, worker.Shared(Name)).ProcessNextAsync(
                (next, _) =>
                {
                    item = Encoding.UTF8.GetString(next.Value.Span);
                    _unordered.UnionWith(_calls.Begun > ended + 1 ? [item] : []);
                    return ProcessAsync(worker, session, item, crashes);
                },
                timeout.Token);
            _calls.Ended++;
            world.Reach(RecipeTest.Used);
            if (!_removed.Add(item))
            {
                world.Fail("ExactlyOnce", $"{item} was removed more often than it was added");
            }
        }
        catch (OperationCanceledException)
        {
            if (cluster.IsCalm && cluster.Now - _changed > RecipeTest.Soon
                && _added.Keys.Except(_processed).Except(_consumers.Keys).Any())
            {
                world.Fail(VigilCluster.Progress, $"{worker.Name} received nothing, though the queue has an item");
            }
        }
        catch (Exception e) when (e is InvalidDataException || (crashes && e is SessionLostException))
        {
            // The item must still be in the queue.
        }
    }

    private async Task ProcessAsync(RecipeWorker worker, Session session, string item, bool crashes)
    {
        _changed = cluster.Now;
        if (!_sent.Contains(item))
        {
            world.Fail("ExactlyOnce", $"{worker.Name} received {item}, which nobody has added");
        }

        // A consumer that has lost its session can be late.
        if (!session.IsLost && !cluster.HasDrift)
        {
            if (_removed.Contains(item) || _consumers.GetValueOrDefault(item) is { IsLost: false })
            {
                world.Fail("ExactlyOnce", $"{worker.Name} received {item}, which another consumer has taken");
            }

            _consumers[item] = session;
        }

        await worker.RestAsync(3);
        if (_consumers.GetValueOrDefault(item) == session)
        {
            _consumers.Remove(item);
        }

        _changed = cluster.Now;
        if (crashes)
        {
            await session.DisposeAsync();
        }
        else if (world.Choose("consumer fails", 4) == 3)
        {
            throw new InvalidDataException($"{worker.Name} can't process {item}.");
        }
        else
        {
            _processed.Add(item);
        }
    }
}
