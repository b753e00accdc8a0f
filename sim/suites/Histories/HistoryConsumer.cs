using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;
using Vigil.Client;
using Vigil.Core;
using Vigil.Embedded;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Suites;

/// <summary>How a consumer follows the watched keys.</summary>
internal enum FollowerKind
{
    /// <summary>An unmodified etcd client, or a program that saves only a revision.</summary>
    BareRevision,

    /// <summary>A watch of <see cref="VigilStore"/> with a saved position.</summary>
    StoreWatch,

    /// <summary>A watch of <see cref="VigilClient"/> with a saved position.</summary>
    ClientWatch,
}

/// <summary>Records a snapshot and the events after it, and saves them together with its position.</summary>
internal sealed class HistoryConsumer(SimWorld world, string name, FollowerKind kind) : IWatchCursorStore
{
    private View? _view;
    private (WatchPosition? Position, View? View)? _saved;
    private (SimProcess Process, CancellationTokenSource Stop, Task Task)? _running;

    public FollowerKind Kind => kind;

    /// <summary>Whether it lets the watch start again by itself, instead of handling the exception.</summary>
    public bool Resyncs { get; init; }

    /// <summary>Whether it saves its position as JSON, instead of as text.</summary>
    public bool SavesJson { get; init; }

    /// <summary>Whether it saves the position of each response together with its results.</summary>
    public bool SavesResponses { get; init; }

    /// <summary>The prefix that it watches. An earlier version of a program may have watched fewer keys.</summary>
    public string Prefix { get; set; } = HistoryPoint.Watched;

    /// <summary>The time that it takes to process a response.</summary>
    public TimeSpan Pause { get; init; }

    /// <summary>The newest point that it may have seen.</summary>
    public HistoryPoint Reach { get; set; } = HistoryPoint.Empty;

    /// <summary>A revision that its position has certainly reached.</summary>
    public long Floor { get; set; }

    /// <summary>Whether a revision that it may have needed was lost or compacted since it was last checked.</summary>
    public bool MayStartAgain { get; set; }

    /// <summary>How often it was told to start again.</summary>
    public int Restarts { get; private set; }

    /// <summary>The revision of its last event or snapshot; null if it needs a snapshot.</summary>
    public long? Revision => _view is { Events: [.., var last] } ? last.Revision : _view?.Revision;

    /// <summary>Whether it may be making a call that fails if no server can be reached.</summary>
    public bool MayFailInOutage => kind == FollowerKind.BareRevision || Revision is null || IsConnecting;

    /// <summary>Whether it is connecting a store to the servers.</summary>
    public bool IsConnecting { get; set; }

    public bool IsRunning => _running is { Process.IsAlive: true, Task.IsCompleted: false };

    /// <summary>Its state, for the report.</summary>
    public StateRow[] Rows =>
    [
        new($"{this}", "last revision seen", Revision?.ToString(CultureInfo.InvariantCulture) ?? "none"),
        new($"{this}", "snapshot", _view is { } view ? $"{string.Join(' ', view.Contents)} @{view.Revision}" : null),
        new($"{this}", "saved position", _saved?.Position is { } saved ? $"next revision {saved.NextRevision}" : null),
    ];

    /// <summary>Returns its furthest possible position after the store has returned to a point.</summary>
    public Model.PositionChecker PositionIn(HistoryPoint point) =>
        new Model.PositionChecker(Reach.Revision + 1).AfterReset(Reach.Points.Intersect(point.Points).First().Revision);

    /// <summary>Starts to follow, from what was saved.</summary>
    public void Start(IHistoryHost host)
    {
        _view = kind == FollowerKind.BareRevision ? _view : _saved?.View;
        var stop = new CancellationTokenSource();
        _running = (host.Process, stop, host.Process.Spawn(name, () => FollowAsync(host, stop.Token)));
    }

    public async Task StopAsync()
    {
        if (_running is ({ IsAlive: true } process, var stop, var task))
        {
            await process.Spawn("cancel", () =>
            {
                stop.Cancel();
                return task;
            });
        }

        _running = null;
    }

    /// <summary>Discards everything, as an operator must when nothing can tell the consumer.</summary>
    public void Forget() => (_view, _saved) = (null, null);

    public void OnSnapshot(long revision, IEnumerable<KeyValuePair<string, string>> contents)
    {
        if (_view is not null)
        {
            OnTold("gets a snapshot");
        }

        _view = new View(revision, [.. contents], []);
    }

    /// <summary>Follows the watched keys with a watch of a store, until an error or the cancellation.</summary>
    public async Task FollowStoreAsync(VigilStore store, TimeProvider time, CancellationToken stop)
    {
        var options = StoreWatchOptions.For(KeyRange.Prefix(Prefix)) with { Resync = Resyncs };
        options = kind == FollowerKind.BareRevision
            ? options with { SnapshotFirst = Revision is null, StartRevision = Revision + 1 ?? 0 }
            : options with { SnapshotFirst = true, CursorStore = this, CursorName = "position" };
        await foreach (var response in store.WatchAsync(options, stop))
        {
            if (response.Snapshot is { } snapshot)
            {
                var contents = snapshot.Kvs.Select(static kv => KeyValuePair.Create($"{kv.Key}", $"{kv.Value}"));
                OnSnapshot(snapshot.Revision, contents);
            }

            foreach (var change in response.Events)
            {
                var value = change.Type == EventType.Put ? $"{change.Kv.Value}" : null;
                OnEvent(new KeyChange(change.Kv.ModRevision, $"{change.Kv.Key}", value));
            }

            await ProcessAsync(response.Position, time, stop);
        }
    }

    public void OnEvent(KeyChange change)
    {
        var view = _view ?? throw new InvalidOperationException($"{this} gets an event before its snapshot.");
        _view = view with { Events = view.Events.Add(change) };
    }

    /// <summary>Waits while it processes a response.</summary>
    public async Task ProcessAsync(WatchPosition position, TimeProvider time, CancellationToken stop)
    {
        await (SavesResponses ? SaveAsync("position", position, stop) : ValueTask.CompletedTask);
        await Task.Delay(Pause, time, stop);
    }

    /// <summary>Says how its knowledge differs from a history; null if it has exactly that history.</summary>
    public string? FindDifference(HistoryPoint present)
    {
        if (_view is not { } view)
        {
            return $"{this} has no snapshot";
        }

        var point = present.Points.FirstOrDefault(point => point.Revision == view.Revision);
        if (point is null || !point.Contents.SequenceEqual(view.Contents))
        {
            return $"{this} has a snapshot of revision {view.Revision} of a lost history";
        }

        var changes = present.ChangesAfter(view.Revision).ToList();
        return changes.SequenceEqual(view.Events)
            ? null
            : $"{this} has the events [{string.Join(", ", view.Events)}] instead of [{string.Join(", ", changes)}]";
    }

    public ValueTask<WatchPosition?> LoadAsync(string name, CancellationToken cancellationToken) =>
        new(_saved?.Position);

    public ValueTask SaveAsync(string name, WatchPosition position, CancellationToken cancellationToken)
    {
        var copy = SavesJson
            ? JsonSerializer.Deserialize<WatchPosition>(JsonSerializer.Serialize(position))
            : WatchPosition.Parse(position.ToString());
        _saved = (copy, _view);
        return ValueTask.CompletedTask;
    }

    public override string ToString() => $"{name} ({kind})";

    private async Task FollowAsync(IHistoryHost host, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            try
            {
                await host.FollowAsync(this, stop);
            }
            catch (WatchCompactedException error) when (!Resyncs)
            {
                OnTold($"gets the error '{error.Message}'");
                Forget();
            }
            catch (Exception e) when (
                e is OperationCanceledException ? stop.IsCancellationRequested : host.HasClosed(e))
            {
                return;
            }
        }
    }

    private void OnTold(string how)
    {
        world.Note($"{this} {how}");
        Restarts++;
        if (!MayStartAgain)
        {
            world.Fail(HistoryTest.Continues, $"{this} {how}, although the store has everything after its position.");
        }
    }

    private sealed record View(long Revision, KeyValuePair<string, string>[] Contents, ImmutableList<KeyChange> Events);
}
