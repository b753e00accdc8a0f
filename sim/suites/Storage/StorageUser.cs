using System.Runtime.ExceptionServices;
using Vigil.Raft;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Storage;

namespace Vigil.Sim.Suites;

/// <summary>
/// Performs random operations on a store, as a member would, and records them in the reference state.
/// </summary>
internal sealed class StorageUser(
    LogStore store, SimProcess process, DiskImage image, StorageModel truth, Func<string, int, int> below)
{
    private readonly DiskUsageCheck _room = new(store, image);
    private Task _saving = Task.CompletedTask;
    private ExceptionDispatchInfo? _saveFailure;

    /// <summary>Whether an append takes several writes, of which a crash may keep only the first.</summary>
    public bool IsSplit { get; init; }

    /// <summary>Adds a line to the trace. The text is only created if the trace is recorded.</summary>
    public required Action<Func<string>> Log { get; init; }

    public async Task RunAsync(int operations)
    {
        _room.Appending([.. truth.Now.Entries.Where(entry => entry.Index > truth.Saved)]);
        _room.Appended();
        _room.Check();
        foreach (var index in process.Scheduler.Repeat("operation", operations))
        {
            // Deletions and replacements are short, and are the most vulnerable to a kill.
            var operation = below("operation", 16);
            var (odds, maxSteps) = operation < 12 ? (16, 12) : operation < 14 ? (2, 4) : (3, 12);
            if (below("killed", odds) == odds - 1)
            {
                _ = process.Spawn("kill", () => KillSoonAsync(process, below, maxSteps));
            }

            await DoAsync(operation);
            _room.Check();
        }

        await _saving;
        _saveFailure?.Throw();
    }

    /// <summary>Kills the process within the next few steps.</summary>
    public static async Task KillSoonAsync(SimProcess process, Func<string, int, int> below, int maxSteps)
    {
        for (var steps = below("soon", maxSteps); steps >= 0; steps--)
        {
            await Task.Yield();
        }

        process.Kill();
    }

    private ValueTask DoAsync(int operation) => operation switch
    {
        < 9 => AppendAsync(),
        < 12 => Save(),
        < 14 => CompactAsync(),
        14 => ReadAsync(),
        _ => InstallAsync(),
    };

    private async ValueTask AppendAsync()
    {
        var now = truth.Now;
        var first = below("replace", 4) == 3 ? truth.Floor + 1 : now.Last + 1;
        var term = Math.Max(now.HardState.Term, now.LastTerm) + below("term", 2);
        var entries = new List<Entry>();
        for (var i = below("entries", 4); i > 0; i--)
        {
            var size = below("large", 8) == 7 ? below("size", 1500) : below("size", 60);
            var kind = below("kind", 8) == 7 ? EntryKind.ConfChange : EntryKind.Normal;
            entries.Add(new Entry(term, first + entries.Count, kind, truth.NewData(size)));
        }

        var last = entries.Count > 0 ? entries[^1].Index : now.Last;
        HardState? hard = below("hard", 2) == 0 && entries.Count > 0
            ? null
            : new HardState(term, (ulong)below("vote", 4), Math.Min(last, Math.Max(truth.Floor, now.HardState.Commit)));
        var sync = below("sync", 4) > 0;
        for (var written = 0; IsSplit && written < entries.Count; written++)
        {
            truth.Try(now.Append(hard, entries[..written]));
        }

        truth.Try(now.Append(hard, entries));
        Log(() => $"appends [{string.Join(", ", entries)}] {hard}{(sync ? ", and syncs" : "")}");
        _room.Appending(entries);
        try
        {
            await store.AppendAsync(hard, entries, sync);
        }
        catch (IOException)
        {
            // A store that has failed must reject this write; if it accepts it, the data must be durable.
            await store.AppendAsync(hard, entries, sync: true);
            truth.Settle();
            throw;
        }

        _room.Appended();
        if (sync)
        {
            truth.Settle();
        }
    }

    private async ValueTask CompactAsync()
    {
        var keepFrom = below("keep", 2) == 0 ? truth.Now.Last + 1 : 1 + below("from", (int)truth.Now.Last + 2);
        var isSaving = !_saving.IsCompleted;
        Log(() => $"compacts the WAL below index {keepFrom}");
        await store.CompactAsync(keepFrom);
        if (!isSaving)
        {
            _room.Compacted(Math.Min(keepFrom, truth.Saved + 1), truth.Saved);
        }
    }

    /// <summary>Saves a snapshot concurrently with the next operations, as a member does.</summary>
    private ValueTask Save()
    {
        var now = truth.Now;
        var room = now.Last - Math.Max(truth.Floor, truth.Saved);
        if (!_saving.IsCompleted || !truth.IsSettled || room <= 0)
        {
            return ValueTask.CompletedTask;
        }

        var index = Math.Max(truth.Floor, truth.Saved) + 1 + below("index", (int)room);
        var term = now.TermAt(index) ?? 0;
        var snapshot = truth.NewSnapshot(index, term, below("bytes", 1200));
        truth.Floor = index;
        _saving = process.Spawn("save", () => SaveAsync(snapshot));
        return ValueTask.CompletedTask;
    }

    private async Task SaveAsync(Snapshot snapshot)
    {
        var begun = _room.Begin();
        Log(() => $"saves a snapshot at index {snapshot.Index}");
        try
        {
            await store.SaveSnapshotAsync(snapshot);
            truth.Save(snapshot.Index);
            _room.Saved(begun);
        }
        catch (IOException failure)
        {
            // Another operation can fail first, and then nothing awaits this task.
            _saveFailure = ExceptionDispatchInfo.Capture(failure);
        }
    }

    private async ValueTask ReadAsync()
    {
        var (index, now) = (truth.Saved, truth.Now);
        if (index > 0 && now.TermAt(index) is { } term)
        {
            var scale = IsSplit ? StorageScale.Small : StorageScale.Default;
            using var file = await SnapshotFileReader.OpenAsync(
                new SimDisk(process, image), store.Identity.ClusterId, index, term, scale);
            var data = await file.ReadAllAsync();
            if (file.Trouble is null)
            {
                truth.CheckSame(file.Snapshot with { Data = data });
            }
            else
            {
                throw new BrokenException($"the snapshot at {index} can't be read: {file.Trouble}");
            }
        }
    }

    private async ValueTask InstallAsync()
    {
        var now = truth.Now;
        var index = Math.Max(truth.Floor, truth.Saved) + 1 + below("index", 8);
        var term = Math.Max(now.HardState.Term, now.LastTerm) + 1;
        var snapshot = truth.NewSnapshot(index, term, below("bytes", 1200));
        var hard = new HardState(term, (ulong)below("vote", 4), index);
        truth.Try(now.Install(snapshot, hard));
        Log(() => $"installs a snapshot at index {index}, term {term}");
        await store.InstallSnapshotAsync(snapshot, hard);
        truth.Settle();
        truth.Floor = index;
        truth.Save(index);
        _room.Saved(_room.Begin());
    }
}
