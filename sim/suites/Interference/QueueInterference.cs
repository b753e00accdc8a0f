using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Vigil.Client.Concurrency;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Suites;

/// <summary>A queue keeps moving despite failing items, many consumers, and a full store.</summary>
internal static class QueueInterference
{
    private const string Queue = "queue";

    private static readonly CancellationToken Never = CancellationToken.None;

    /// <summary>An item that always fails returns after the others, with its revision and a growing count.</summary>
    public static async Task FailItemAsync(InterferenceTest test)
    {
        await using var session = await Session.OpenAsync(test.Client, Never);
        var queue = new DistributedQueue(session, Queue);
        var added = await EnqueueAsync(queue, test.Draw.OneOf("items", [3, 20]));
        List<(long, long)> delivered = [];
        while (delivered.Count < added.Count + 2)
        {
            await InterferenceTest.FailureOfAsync(queue.ProcessNextAsync(Process, Never));
        }

        var expected = added.Select(static revision => (revision, 1L)).Append((added[1], 2)).Append((added[1], 3));
        if (!delivered.SequenceEqual(expected))
        {
            test.World.Fail("FirstInFirstOut", $"The revisions and counts were {string.Join(", ", delivered)}.");
        }

        await RequireEmptyAsync(test);

        Task Process(QueueItem item, CancellationToken cancellationToken)
        {
            delivered.Add((item.Revision, item.DeliveryCount));
            return item.Revision == added[1] && item.DeliveryCount < 3
                ? throw new InvalidDataException("The item is bad.")
                : Task.CompletedTask;
        }
    }

    /// <summary>Consumers with connections of their own get each item once, whether they have to wait or not.</summary>
    /// <returns>The unary calls for each item, after the consumers have learned that they have rivals.</returns>
    public static async Task<double> CrowdAsync(InterferenceTest test, int consumers, int items, bool hasBacklog)
    {
        await using var producer = await Session.OpenAsync(test.Other, Never);
        var queue = new DistributedQueue(producer, Queue);
        var added = await EnqueueAsync(queue, hasBacklog ? items : 0);
        var (taken, calls) = (new List<long>(), 0);
        using var done = new CancellationTokenSource();
        test.World.Faults.SetLatency([new Route(test.Server.Name, test.Process.Name)], TimeSpan.FromMilliseconds(1));
        test.Hook.Before = _ => calls += taken.Count >= items / 2 ? 1 : 0;
        var consuming = Task.WhenAll(Enumerable.Range(0, consumers).Select(_ => ConsumeAsync()));
        while (added.Count < items)
        {
            await test.World.Delay(TimeSpan.FromMilliseconds(200));
            added.AddRange(await EnqueueAsync(queue, 1));
        }

        await test.RequireAsync<OperationCanceledException>("a consumer of an empty queue", consuming);
        test.World.Check(added.SequenceEqual(taken.Order()), "The consumers didn't get each item once.");
        return 2.0 * calls / items;

        async Task ConsumeAsync()
        {
            await using var client = test.Connect();
            await using var session = await Session.OpenAsync(client, Never);
            var own = new DistributedQueue(session, Queue);
            while (true)
            {
                await own.ProcessNextAsync(TakeAsync, done.Token);
            }
        }

        Task TakeAsync(QueueItem item, CancellationToken cancellationToken)
        {
            taken.Add(item.Revision);
            if (taken.Count == items)
            {
                done.Cancel();
            }

            return Task.CompletedTask;
        }
    }

    /// <summary>A new consumer drains a store that its queue has filled, within a bounded reserve.</summary>
    public static async Task DrainFullStoreAsync(InterferenceTest test)
    {
        var alarm = new AlarmRequest { Action = AlarmRequest.Types.AlarmAction.Activate, Alarm = AlarmType.Nospace };
        await test.Other.AlarmAsync(alarm, Never);
        await RequireAdviceAsync(test, "a session during an operator's alarm", Session.OpenAsync(test.Client, Never));
        await test.Other.AlarmAsync(new(alarm) { Action = AlarmRequest.Types.AlarmAction.Deactivate }, Never);

        await using var producer = await Session.OpenAsync(test.Other, Never);
        var large = new byte[InterferenceTest.QuotaBytes * 3 / 10];
        var added = await EnqueueAsync(new DistributedQueue(producer, Queue), 3, large);
        await test.RequireAsync<RpcException>("a producer", EnqueueAsync(new(producer, Queue), 1, large));

        await using var session = await Session.OpenAsync(test.Client, Never);
        var queue = new DistributedQueue(session, Queue);
        await test.RequireAsync<InvalidDataException>(
            "a failing consumer", queue.ProcessNextAsync(static (_, _) => throw new InvalidDataException(), Never));
        var put = new TxnRequest { Success = { Keys.Put(ByteString.CopyFrom(1), ByteString.CopyFrom(large), 0) } };
        await RequireAdviceAsync(test, "writes beyond the reserve", Task.WhenAll(
            Enumerable.Range(0, 3).Select(_ => test.Client.WithReserve.TxnAsync(put.Clone(), Never))));
        foreach (var revision in added.Skip(1).Append(added[0]))
        {
            await queue.ProcessNextAsync(
                (item, _) => item.Revision == revision ? Task.CompletedTask : throw new InvalidDataException(), Never);
        }

        await RequireEmptyAsync(test);
    }

    private static async Task RequireAdviceAsync(InterferenceTest test, string operation, Task running) =>
        test.World.Check(
            await InterferenceTest.FailureOfAsync(running) is RpcException full && EtcdErrors.NoSpace.Is(full)
                && full.Message.Contains("Compact its history", StringComparison.Ordinal),
            $"Expected a rejection with advice from {operation}.");

    private static async Task<List<long>> EnqueueAsync(DistributedQueue queue, int count, byte[]? item = null)
    {
        List<long> added = [];
        while (added.Count < count)
        {
            added.Add(await queue.EnqueueAsync(item ?? [1], Never));
        }

        return added;
    }

    private static async Task RequireEmptyAsync(InterferenceTest test) => test.World.Check(
        (await test.Other.GetAsync(Client.KeySelector.Prefix(Queue), Never)).Count == 0,
        "A drained queue has left keys.");
}
