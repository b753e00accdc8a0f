using Vigil.Core;
using Xunit;

namespace Vigil.Tests.Impl.Core;

/// <summary>A stream finds the next watcher to read without searching all that have events.</summary>
public sealed class WatchQueueTests
{
    private const int Watchers = 1000;

    private readonly WatchableStore _store = new(new StoreOptions { BatchEventsMax = 1 });

    [Fact]
    public void Watchers_that_must_wait_for_progress_are_passed_over_once()
    {
        using var stream = Open(Watchers);

        // The first half has two events each below the promised revision; the others only have one above it.
        Put(0, Watchers / 2);
        Put(0, Watchers / 2);
        stream.RequestProgress();
        Put(0, Watchers);

        var kinds = new List<WatchResponse>();
        while (stream.TryRead(out var response))
        {
            kinds.Add(response);
        }

        var progress = kinds.FindIndex(said => said.Kind == WatchResponseKind.Progress);
        Assert.Equal(Watchers, progress);
        Assert.Equal(Watchers + 1 + Watchers, kinds.Count);
        Assert.InRange(stream.Queue.PassedOver, Watchers / 2, 2 * Watchers);
    }

    [Fact]
    public void A_watcher_with_events_is_canceled_without_a_search()
    {
        using var stream = Open(Watchers);
        Put(0, Watchers);
        for (var id = Watchers - 1; id >= 0; id -= 2)
        {
            Assert.True(stream.Cancel(id));
        }

        Assert.Equal(0, stream.Queue.PassedOver);
        var events = new List<long>();
        while (stream.TryRead(out var response))
        {
            if (response.Kind == WatchResponseKind.Events)
            {
                events.Add(response.WatchId);
            }
        }

        Assert.Equal(Enumerable.Range(0, Watchers / 2).Select(half => 2L * half), events);
    }

    [Fact]
    public void A_progress_request_beside_unread_answers_costs_the_same_however_many_there_are()
    {
        Assert.InRange(BytesToAsk(watchers: 5000), 0, 2 * BytesToAsk(watchers: 500));

        // Each request comes after a watcher that is behind, so all of them have to wait.
        static long BytesToAsk(int watchers)
        {
            var store = new WatchableStore();
            store.Put(new PutOp("a", ""));
            using var stream = store.OpenStream();
            var before = GC.GetAllocatedBytesForCurrentThread();
            for (var i = 0; i < watchers; i++)
            {
                stream.Create(new WatchOptions { Range = KeyRange.Exact("a"), StartRevision = 1 });
                stream.RequestProgress();
            }

            var each = (GC.GetAllocatedBytesForCurrentThread() - before) / watchers;
            var answers = new Dictionary<WatchResponseKind, int>();
            while (stream.TryRead(out var response))
            {
                answers[response.Kind] = answers.GetValueOrDefault(response.Kind) + 1;
            }

            Assert.Equal(watchers, answers[WatchResponseKind.Created]);
            Assert.Equal(watchers, answers[WatchResponseKind.Events]);
            Assert.Equal(watchers, answers[WatchResponseKind.Progress]);
            return each;
        }
    }

    private static Bytes Key(int number) => $"key/{number:d4}";

    private WatchStream Open(int watchers)
    {
        var stream = _store.OpenStream();
        for (var i = 0; i < watchers; i++)
        {
            Assert.Equal(i, stream.Create(new WatchOptions { Range = KeyRange.Exact(Key(i)) }));
            Assert.True(stream.TryRead(out _));
        }

        return stream;
    }

    private void Put(int from, int to)
    {
        for (var i = from; i < to; i++)
        {
            _store.Put(new PutOp(Key(i), "value"));
        }
    }
}
