using Vigil.Core;
using static Vigil.Properties.Threads.Inputs;

namespace Vigil.Properties.Threads.Stores;

/// <summary>Reads and watches get the right values while history is compacted and its files are deleted.</summary>
[SharesWorker]
public sealed class ValueFileTests
{
    [Simulated(Executions = 200)]
    public Task No_read_loses_its_values() => Concurrently.Test(() => new StoreWithFiles())
        .Operation(files => files.Write()).OnThread(1)
        .Operation(files => files.SaveSnapshot()).OnThread(1)
        .Operation(files => files.ReplaceHistory()).OnThread(1)
        .Operation(files => files.ReadRange()).OnThread(2)
        .Operation(files => files.ReadInTransaction()).OnThread(2)
        .Operation(files => files.Store.Put(SmallStore.Touch("c") with { PrevKv = true }).Value, "Touch").OnThread(2)
        .Operation(files => files.Store.ReadSnapshot().Value, "ReadSnapshot").OnThread(2)
        .Operation(files => files.Store.Hash().Value, "Hash").OnThread(2)
        .Operation(files => files.ReadEvents()).OnThread(2)
        .Operation(Flags, (files, isSynced) => files.WatchAgain(isSynced)).OnThread(2)
        .WithMaxCalls(before: 2, perThread: 2, after: 0)
        .CheckInvariantAsync(files => files.AssertCaughtUp());

    /// <summary>The keys "a" and "b" are written together, and their value is their version.</summary>
    private sealed class StoreWithFiles
    {
        private static readonly RangeOp Both = new(new KeyRange("a", "c"));

        private readonly List<ValueFile> _files = [];
        private WatchStream _stream;
        private long _written;

        /// <summary>The last version that the watch delivered; null after a compaction has canceled it.</summary>
        private long? _delivered;

        public StoreWithFiles()
        {
            Store.Put(new PutOp("c", "kept"));
            Write();
            SaveSnapshot();
            _stream = Watch(isSynced: true);
            Write();
            SaveSnapshot();
        }

        public WatchableStore Store { get; } = new(SmallStore.Options);

        public void Write() => Store.PutBoth($"{++_written}");

        /// <summary>Makes all files garbage in one operation, so that one preemption of a reader is enough.</summary>
        public void ReplaceHistory()
        {
            Write();
            Store.Compact(Store.CurrentRevision);
            while (Store.Scrub(int.MaxValue))
            {
                // Each call frees a bounded number of changes.
            }

            Store.Segments.MarkGarbage();
            Store.CompactSegments();
            SaveSnapshot();
        }

        /// <summary>Writes new files and deletes unused files, in the order of a member's snapshot.</summary>
        public void SaveSnapshot()
        {
            var manifest = Store.Checkpoint();
            foreach (var segment in manifest.Unflushed)
            {
                _files.Add(new ValueFile(segment, _files.Count + 1));
                segment.Attach(_files[^1]);
            }

            var unused = _files.FindAll(file => manifest.Segments.All(state => state.Segment.Number != file.Number));
            var numbers = unused.Select(static file => file.Number).ToHashSet();
            while (Store.Segments.FindDeferredPairs(numbers) is [_, ..] pairs)
            {
                pairs.ForEach(static pair => pair.Load(new ValueReader()));
            }

            if (Store.Pins.Numbers is var (oldest, next) && oldest == next)
            {
                unused.ForEach(static file => file.Delete());
            }
        }

        public void ReadRange() => AssertConsistent(Store.Range(Both).Value);

        public void ReadInTransaction()
        {
            var isKept = new Compare(KeyRange.Exact("c"), CompareTarget.Value, CompareResult.Equal) { Value = "kept" };
            var responses = Store.Txn(new TxnOp([isKept], [Both], [])).Value.Responses;
            AssertConsistent(Assert.IsType<RangeResult>(Assert.Single(responses)));
        }

        public void WatchAgain(bool isSynced)
        {
            _stream.Dispose();
            _stream = Watch(isSynced);
            ReadEvents();
        }

        public void ReadEvents()
        {
            while (_stream.TryRead(out var response))
            {
                _delivered = response.CompactRevision > 0 ? null : _delivered;
                foreach (var change in response.Events.ToArray())
                {
                    Assert.Equal($"{++_delivered}", change.Kv.Value.ToStringUtf8());
                    if (change.PrevKv is { } previous)
                    {
                        Assert.Equal($"{_delivered - 1}", previous.Value.ToStringUtf8());
                    }
                }
            }
        }

        public void AssertCaughtUp()
        {
            ReadEvents();
            Assert.Equal(_written, _delivered ?? _written);
            ReadInTransaction();
        }

        private static void AssertConsistent(RangeResult range)
        {
            Assert.Equal(2, range.Kvs.Count);
            Assert.All(range.Kvs, kv => Assert.Equal($"{range.Kvs[0].Version}", kv.Value.ToStringUtf8()));
        }

        private WatchStream Watch(bool isSynced)
        {
            var (range, stream) = (KeyRange.Exact("a"), Store.OpenStream());
            var latest = Store.Range(new RangeOp(range)).Value.Kvs[0];
            _delivered = isSynced ? latest.Version : latest.Version - 1;
            var start = isSynced ? latest.ModRevision + 1 : latest.ModRevision;
            stream.Create(new WatchOptions { Range = range, StartRevision = start, PrevKv = true });
            return stream;
        }
    }
}
