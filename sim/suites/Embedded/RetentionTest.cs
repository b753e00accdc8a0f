using Vigil.Embedded;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Suites;

/// <summary>With retention, history and disk use stay bounded, however short the runs of the program are.</summary>
/// <remarks>A wall clock that is behind may lengthen the history, but must never shorten it.</remarks>
internal sealed class RetentionTest
{
    /// <summary>The property that a store keeps the history that it must retain, and little more.</summary>
    public const string Bounded = nameof(Bounded);

    private const int Keys = 3;
    private const int MaxWriters = 4;

    /// <summary>The revisions by which a running store may lag behind its writers.</summary>
    private const int MaxLag = 60;

    private static readonly TimeSpan Period = TimeSpan.FromHours(1);

    private readonly SimWorld _world;
    private readonly WorkloadRandom _random;
    private readonly LongLivedStore _store;
    private readonly int _valueBytes;

    /// <summary>The revisions at which each run began and ended. A run takes almost no time.</summary>
    private readonly List<Run> _runs = [];

    public RetentionTest(SimWorld world)
    {
        (_world, _random) = (world, new WorkloadRandom(world.Scheduler.Choices));
        var embedding = _random.Chance("in memory", 10) ? Embedding.InMemory : Embedding.Durable;
        _store = new LongLivedStore(world, _random, embedding);
        _valueBytes = _random.OneOf("value bytes", [1000, 10]);
        App.Options = App.IsDurable && _random.Chance("by time", 50)
            ? new VigilStoreOptions { RetainFor = Period }
            : new VigilStoreOptions { RetainRevisions = _random.OneOf("revisions", [1, 10]) };
    }

    private EmbeddedApp App => _store.App;

    private bool IsClockRight => App.ClockLag == TimeSpan.Zero;

    /// <summary>Runs one execution.</summary>
    public async Task RunAsync()
    {
        foreach (var _ in _world.Repeat("run", 4 + _random.Below("runs", 10)))
        {
            var isSlow = App.Options.RetainFor is not null && _random.Chance("slow clock", 25);
            App.ClockLag = isSlow ? TimeSpan.FromDays(_random.OneOf("days behind", [365, 30])) : TimeSpan.Zero;
            await _store.RunAsync(UseAsync);
            await _world.Delay(Period * _random.OneOf("pause", [0.7, 0, 0.2, 3]));
        }

        if (App is { IsDurable: true, Options.RetainRevisions: { } retained } && _random.Chance("restores", 30))
        {
            await RestoreAsync(retained);
        }
    }

    private async Task UseAsync(VigilStore store)
    {
        var first = store.CurrentRevision;
        CheckHistory(store, allowedLag: App.IsDurable ? 0 : MaxLag);
        CheckDisk(store);
        var writers = _random.OneOf("writers", [1, MaxWriters]);
        for (var rounds = _random.OneOf("rounds", [1, 0, 5, 25]); rounds > 0; rounds--)
        {
            await Task.WhenAll(
                Enumerable.Range(rounds, writers).Select(n => _store.TryPutAsync(store, $"k{n % Keys}", _valueBytes)));

            // A strategy may delay background work for as long as a writer can run.
            await _world.Delay(TimeSpan.FromMilliseconds(1));
        }

        _runs.Add(new Run(_world.Clock.GetUtcNow(), first, store.CurrentRevision, IsClockRight));
        CheckHistory(store, MaxLag);

        // No earlier run shows that the clock of the first run is behind. The store must get to see its correction.
        var isFirst = _runs.Count == 1;
        if (!IsClockRight && (isFirst || _random.Chance("clock is corrected", 50)))
        {
            App.Process.Clock.Jump(App.ClockLag);
            await _world.Delay(isFirst ? Period / 9 : TimeSpan.Zero);
        }
    }

    /// <summary>A restore skips revisions. They don't count as retained, so the backup keeps its history.</summary>
    private async Task RestoreAsync(long retained)
    {
        var (backup, revision) = (new DiskImage(EmbeddedApp.Name), 0L);
        await _store.RunAsync(store =>
        {
            revision = store.CurrentRevision;
            return App.BackUpAsync(backup);
        });
        App.Disk = backup;
        await _store.RunAsync(store =>
        {
            // The first revision after the skip is retained too.
            if (store.CompactRevision > Math.Max(0, revision + 1 - retained) && retained > 1)
            {
                _world.Fail(Bounded, $"A backup of revision {revision} is compacted at {store.CompactRevision}.");
            }

            return Task.CompletedTask;
        });
    }

    private void CheckHistory(VigilStore store, int allowedLag)
    {
        // After a kill, only the next run can record the time of the last writes. A first run that is killed while it
        // opens may record a wrong time for revision 1, but a compaction at that revision removes no history.
        var (least, most) = App.Options.RetainRevisions is { } retained
            ? (store.CurrentRevision - retained - allowedLag, Math.Max(0, store.CurrentRevision - retained))
            : (RunsBefore(1.1 * Period).LastOrDefault(run => run.IsClockRight && IsClockRight).First,
                Math.Max(1, RunsBefore(Period).LastOrDefault().Last));
        if (store.CompactRevision < least || store.CompactRevision > most)
        {
            _world.Fail(
                Bounded,
                $"At revision {store.CurrentRevision}, the store is compacted at {store.CompactRevision}. Its retention"
                + $" requires {least} to {most}.");
        }
    }

    private void CheckDisk(VigilStore store)
    {
        var versions = Keys + store.CurrentRevision - store.CompactRevision;
        var maxBytes = (8 * MachineLimits.Unit) + (4 * versions * (_valueBytes + 200));
        if (App.Disk.UsedBytes > maxBytes)
        {
            _world.Fail(Bounded, $"{versions} versions of {_valueBytes} bytes take {App.Disk.UsedBytes} on disk.");
        }
    }

    private IEnumerable<Run> RunsBefore(TimeSpan age) => _runs.Where(run => _world.Clock.GetUtcNow() - run.At >= age);

    private readonly record struct Run(DateTimeOffset At, long First, long Last, bool IsClockRight);
}
