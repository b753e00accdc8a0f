using Microsoft.Extensions.Time.Testing;
using Vigil.Core;
using Xunit;

namespace Vigil.Tests.Impl.Core;

/// <summary>Compaction waits for readers, and each wait has a bound.</summary>
public sealed class HistoryHoldTests
{
    private const int Keys = 20;

    private readonly FakeTimeProvider _clock = new();
    private readonly WatchableStore _store =
        new(new StoreOptions { Scale = StoreScale.Small with { HeldBytes = 100_000 } });

    public HistoryHoldTests() => Rewrite("first");

    [Fact]
    public void A_range_runs_once_although_each_step_is_compacted() => CheckUnderCompactions(
        () => string.Join(", ", _store.Range(new RangeOp(KeyRange.All)).Value.Kvs));

    [Fact]
    public void A_hash_runs_once_although_each_step_is_compacted() => CheckUnderCompactions(() => _store.Hash().Value);

    [Fact]
    public void A_snapshot_runs_once_although_each_step_is_compacted() => CheckUnderCompactions(
        () => string.Join(", ", _store.ReadSnapshot().Value.Events));

    [Fact]
    public void Overlapping_calls_do_not_keep_all_history()
    {
        var read = new WriteCommand(new TxnOp([], [new RangeOp(KeyRange.All)], []));
        var (size, older) = (_store.SizeBytes, _store.Execute(read));
        for (var round = 0; round < 20; round++)
        {
            Rewrite("again");
            _store.Compact(_store.CurrentRevision);
            var newer = _store.Execute(read);
            older.Discard();
            older = newer;
            Rewrite("again");
            _store.Compact(_store.CurrentRevision);
            _store.Scrub(Keys);
        }

        Assert.InRange(_store.SizeBytes, size, 4 * size);
    }

    [Fact]
    public void Automatic_compaction_waits_for_a_scan_until_it_has_been_idle_for_an_hour()
    {
        using var compactor = new AutoCompactor(_store, new RevisionCompaction(1), _clock);
        using var hold = _store.HoldHistory(revision: 0);
        Rewrite("again");
        for (var minutes = 0; minutes < 200; minutes += 5)
        {
            if (minutes <= 140)
            {
                hold.Renew();
            }

            _clock.Advance(TimeSpan.FromMinutes(5));
            Assert.Equal(hold.Revision, _store.CompactRevision);
        }

        _clock.Advance(TimeSpan.FromMinutes(5));
        Assert.Equal(_store.CurrentRevision - 1, _store.CompactRevision);
    }

    [Fact]
    public void Automatic_compaction_waits_for_an_idle_scan_until_the_store_has_grown()
    {
        using var hold = _store.HoldHistory(revision: 5);
        Assert.Equal(5, _store.LimitCompaction(10, _clock));
        Rewrite(new string('v', 4000));
        Assert.Equal(5, _store.LimitCompaction(10, _clock));
        Rewrite(new string('v', 4000));
        Assert.Equal(10, _store.LimitCompaction(10, _clock));
    }

    [Fact]
    public void Overlapping_histories_do_not_keep_all_history()
    {
        var older = _store.HoldHistory(revision: null);
        Assert.Equal(0, _store.LimitCompaction(10, _clock));
        using var newer = _store.HoldHistory(revision: null);
        older.Dispose();
        Assert.Equal(10, _store.LimitCompaction(15, _clock));
    }

    [Fact]
    public void An_explicit_compaction_passes_a_scan_and_frees_its_history()
    {
        var size = _store.SizeBytes;
        using var hold = _store.HoldHistory(revision: 0);
        Rewrite("again");
        _store.Compact(_store.CurrentRevision);
        ScrubAll();

        Assert.Equal(size, _store.SizeBytes);
        Assert.Equal(long.MaxValue, _store.LimitCompaction(long.MaxValue, _clock));
    }

    private void CheckUnderCompactions<T>(Func<T> read)
    {
        var (expected, size, steps) = (read(), _store.SizeBytes, 0);
        _store.Lock.OnReleased = Interrupt;
        var actual = read();
        _store.Lock.OnReleased = null;
        ScrubAll();

        Assert.Equal(expected, actual);
        Assert.Equal(size, _store.SizeBytes);

        void Interrupt()
        {
            _store.Lock.OnReleased = null;
            Assert.InRange(++steps, 1, Keys + 3);
            Rewrite("again");
            _store.Compact(_store.CurrentRevision);
            ScrubAll();
            _store.Lock.OnReleased = Interrupt;
        }
    }

    private void ScrubAll()
    {
        for (var step = 0; step < 100; step++)
        {
            _store.Scrub(Keys);
        }
    }

    private void Rewrite(string value)
    {
        for (var key = 0; key < Keys; key++)
        {
            _store.Put(new PutOp($"key/{key:d2}", value));
        }
    }
}
