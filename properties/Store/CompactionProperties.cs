using System.Runtime.CompilerServices;
using FsCheck;
using FsCheck.Fluent;
using Vigil.Core;
using Vigil.Properties.Sequential;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Suites;
using Vigil.Tests.Support;
using Xunit;
using M = Vigil.Model;

namespace Vigil.Properties.Store;

/// <summary>
/// After a compaction, a store holds exactly the versions that can still be read or delivered, and nothing of those
/// that they replaced.
/// </summary>
public sealed class CompactionProperties
{
    private const int ValueBytes = 1 << 20;

    private static readonly KeyRange Everything = KeyRange.All;

    /// <summary>What a version takes besides its key and its value.</summary>
    private static readonly long VersionBytes = SizeOfOneVersion();

    [SeededProperty(MaxTest = 100)]
    public Property A_compacted_store_holds_only_what_can_be_read_or_delivered() =>
        Prop.ForAll(Gen.Choose(0, int.MaxValue - 1).Select(seed => new Case(400, seed)).Shrinking(), HoldsWhatIsLeft);

    private static Property HoldsWhatIsLeft(Case requests)
    {
        var store = new WatchableStore();
        var changes = new List<M.Change>();
        foreach (var (request, step) in requests.OnModel())
        {
            store.Send(request);
            changes.AddRange(step.Changes);
            if (request is not M.CompactRequest || step.Response is M.RefusedResponse)
            {
                continue;
            }

            // Before the memory is freed, too: a snapshot can be saved at any time.
            var left = Left(changes, step.Next.CompactRevision);
            var early = SnapshotOf(store);
            while (store.Scrub(revisionsMax: 3))
            {
                // Scrub until there is nothing left to free.
            }

            var late = SnapshotOf(store);
            var counted = store.SizeBytes - (store.ListLeases().Count * MvccStore.LeaseBytes);
            var expected = left.Sum(change => VersionBytes + change.Kv.Key.Length + change.Kv.Value.Length);
            if (counted != expected || early != Describe(left) || late != early)
            {
                return false.Label(
                    $"after {request}:\n"
                    + $"counted {counted} bytes instead of {expected}\n"
                    + $"expected         {Describe(left)}\nbefore the scrub {early}\nafter the scrub  {late}");
            }
        }

        return true.ToProperty();
    }

    /// <summary>
    /// The pair before a change is read at the revision before that, as in etcd, and so is unknown for a change at the
    /// compacted revision.
    /// </summary>
    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public void A_watch_from_the_compacted_revision_gets_the_previous_pairs_that_can_be_read(
        bool isScrubbed, bool isRestored)
    {
        var store = new WatchableStore();
        foreach (var value in (string[])["1", "2", "3", "4"])
        {
            store.Put(new PutOp("a", value));
        }

        store.DeleteRange(new DeleteRangeOp(Everything));
        Assert.True(store.Compact(4).IsOk);
        while (isScrubbed && store.Scrub(1))
        {
            // Scrub until there is nothing left to free.
        }

        store = isRestored ? new WatchableStore(SnapshotFormat.Read(Saved(store))) : store;
        foreach (var range in (KeyRange[])[Everything, KeyRange.Exact("a")])
        {
            Assert.Equal(["3 after ", "4 after 3", " after 4"], History(store, range, from: 4));
        }
    }

    [Fact]
    public void Overwritten_and_deleted_values_are_garbage_after_a_compaction()
    {
        var store = new WatchableStore();
        var old = Replace(store);
        Assert.True(store.Compact(store.CurrentRevision).IsOk);
        while (store.Scrub(1000))
        {
            // Scrub until there is nothing left to free.
        }

        GC.Collect();
        Assert.DoesNotContain(old, value => value.IsAlive);
        Assert.InRange(store.Segments.CountBytes().InMemory, ValueBytes, ValueBytes + 100);
    }

    /// <returns>A value that is overwritten, one that is deleted by the last write, and one that remains.</returns>
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static WeakReference[] Replace(WatchableStore store)
    {
        var values = Enumerable.Range(0, 3).Select(_ => new byte[ValueBytes]).ToArray();
        store.Put(new PutOp("a", Bytes.Wrap(values[0])));
        store.Put(new PutOp("b", Bytes.Wrap(values[1])));
        store.Put(new PutOp("a", Bytes.Wrap(values[2])));
        store.DeleteRange(new DeleteRangeOp(KeyRange.Exact("b")));
        return [.. values.Select(value => new WeakReference(value))];
    }

    private static List<string> History(WatchableStore store, KeyRange range, long from)
    {
        using var stream = store.OpenStream();
        stream.Create(new WatchOptions { Range = range, StartRevision = from, PrevKv = true });
        var events = new List<string>();
        while (stream.TryRead(out var response))
        {
            foreach (var change in response.Events.Span)
            {
                events.Add($"{change.Kv.Value} after {change.PrevKv?.Value}");
            }
        }

        return events;
    }

    /// <summary>The changes that can still be delivered, and the older versions that can still be read.</summary>
    private static List<M.Change> Left(List<M.Change> changes, long compacted) =>
    [
        .. changes.GroupBy(change => change.Kv.Key).OrderBy(key => key.Key).SelectMany(key => key.Where(change =>
            change.Revision >= compacted
            || (change.Type == M.ChangeType.Put
                && key.All(other => other.Revision > compacted || IsUpTo(other, change))))),
    ];

    private static bool IsUpTo(M.Change one, M.Change other) =>
        (one.Revision, one.Sub).CompareTo((other.Revision, other.Sub)) <= 0;

    private static string Describe(IEnumerable<M.Change> changes) =>
        string.Join(' ', changes.Select(change => $"{change.Revision}.{change.Sub}={Text(change.Kv.Value.Span)}"));

    /// <summary>Every pair in a snapshot's bytes, with a mark at those that only belong to the next change.</summary>
    private static string SnapshotOf(WatchableStore store)
    {
        var events = SnapshotFormat.Read(Saved(store)).Events;
        var pairs = events.Select(change => change.Kv).ToHashSet(ReferenceEqualityComparer.Instance);
        return string.Join(' ', events.Select(change =>
        {
            var prev = change.PrevKv;
            var before = prev is null || pairs.Contains(prev) ? "" : $"(before that: {prev.Value}) ";
            return $"{before}{change.Revision}={Text(change.Kv.Value.Span)}";
        }));
    }

    private static string Text(ReadOnlySpan<byte> value) => System.Text.Encoding.UTF8.GetString(value);

    private static byte[] Saved(WatchableStore store)
    {
        var bytes = new MemoryStream();
        foreach (var chunk in SnapshotFormat.Write(store.ReadSnapshot().Value))
        {
            bytes.Write(chunk.Span);
        }

        return bytes.ToArray();
    }

    private static long SizeOfOneVersion()
    {
        var store = new WatchableStore();
        store.Put(new PutOp("a", "b"));
        return store.SizeBytes - 2;
    }

    /// <summary>Requests over a few keys, with compactions and with a lease that ends now and then.</summary>
    private sealed record Case([property: Size] int Count, int Seed)
    {
        public IEnumerable<(M.Request Request, M.StepResult Step)> OnModel()
        {
            var (state, random) = (M.State.Initial, new WorkloadRandom(new ChoiceStream(new RandomWalk((ulong)Seed))));
            for (var i = 0; i < Count; i++)
            {
                M.Request request = random.Below("kind", 24) switch
                {
                    0 => new M.CompactRequest(state.Revision - random.Below("kept", 7)),
                    1 => new M.LeaseRevokeRequest(1),
                    < 5 => new M.LeaseGrantRequest(1, 60),
                    _ => new RequestGenerator(random, state, new KeySpan(0, 8), lease: 1).Generate(),
                };
                var step = state.Step(request);
                state = step.Next;
                yield return (request, step);
            }
        }
    }
}
