using Vigil.Raft;
using Vigil.Sim.Harness;
using Vigil.Storage;

namespace Vigil.Sim.Suites;

/// <summary>
/// The states that may be found on a disk: the last acknowledged one, and those with operations started since.
/// </summary>
internal sealed class StorageModel
{
    public static readonly StorageIdentity Identity = new(0xC1, 0xA1);

    private readonly List<StorageState> _possible = [];
    private readonly Dictionary<(long Index, long Term), Snapshot> _snapshots = [];
    private long _savedIndex;
    private int _written;

    private StorageState? _first;

    /// <summary>Whether the creation of the store was acknowledged.</summary>
    public bool IsCreated { get; private set; }

    /// <summary>Whether nothing may have been added since the creation.</summary>
    public bool IsUnused => _possible.Exists(state =>
        state.Entries.IsEmpty && state.HardState == _first?.HardState && state.Base == _first.Base);

    /// <summary>The current state from the view of the store's user.</summary>
    public StorageState Now => _possible[^1];

    /// <summary>Whether everything written has been acknowledged as durable.</summary>
    public bool IsSettled => _possible.Count == 1;

    /// <summary>The committed index, up to which entries are never replaced.</summary>
    public long Floor { get; set; }

    /// <summary>The index of the latest acknowledged snapshot; 0 for none.</summary>
    public long Saved => _savedIndex;

    public void Begin(StorageState first)
    {
        Restart(first);
        (_first, IsCreated, _savedIndex) = (first, false, 0);
    }

    public void Created()
    {
        IsCreated = true;
        _savedIndex = Now.Base;
    }

    /// <summary>Records that an operation has started: its result may be found from now on.</summary>
    public void Try(StorageState next) => _possible.Add(next);

    /// <summary>
    /// Records that the latest state was acknowledged as durable: no earlier one may be found any more.
    /// </summary>
    public void Settle() => _possible.RemoveRange(0, _possible.Count - 1);

    public void Save(long index) => _savedIndex = Math.Max(_savedIndex, index);

    /// <summary>Creates the snapshot of an entry, which is always the same for that entry.</summary>
    public Snapshot NewSnapshot(long index, long term, int bytes)
    {
        if (!_snapshots.TryGetValue((index, term), out var snapshot))
        {
            var conf = new ConfState([1, 2, 3 + (ulong)index], index % 2 == 0 ? [9] : []);
            snapshot = new Snapshot(index, term, conf, NewData(bytes));
            _snapshots.Add((index, term), snapshot);
        }

        return snapshot;
    }

    /// <summary>Creates unique bytes.</summary>
    public byte[] NewData(int length)
    {
        var bytes = new byte[length];
        for (var i = 0; i < length; i++)
        {
            bytes[i] = unchecked((byte)(((_written + 1) * 31) + (i * (1 + (_written % 7)))));
        }

        _written++;
        return bytes;
    }

    /// <summary>Checks a recovered state and continues from it.</summary>
    /// <param name="found">The recovered state.</param>
    /// <param name="isRotten">Whether files were damaged. An older snapshot may then be recovered.</param>
    /// <param name="hasLost">Whether a file is missing, which may be the latest snapshot.</param>
    public void Compare(Recovered found, bool isRotten, bool hasLost)
    {
        var wasSettled = IsSettled;
        var differences = _possible.Select(state => state.Difference(found)).ToList();
        var match = differences.FindLastIndex(difference => difference is null);
        if (match < 0)
        {
            throw new BrokenException(differences[^1] ?? "");
        }

        if (wasSettled && found.CutBytes > 0)
        {
            throw new BrokenException($"{found.CutBytes} bytes are truncated, though everything was durable");
        }

        if (found.DamagedSnapshots.Count > 0 && !isRotten)
        {
            throw new BrokenException($"a snapshot is damaged: {found.DamagedSnapshots[0]}");
        }

        if ((found.Snapshot?.Index ?? 0) < _savedIndex && found.DamagedSnapshots.Count == 0 && !hasLost)
        {
            throw new BrokenException($"the snapshot at {_savedIndex} is lost");
        }

        if (found.Snapshot is { } snapshot)
        {
            CheckSame(snapshot);
        }

        Restart(_possible[match]);
        IsCreated = true;
        _savedIndex = found.Snapshot?.Index ?? 0;
        Floor = Math.Max(Now.Base, Math.Max(_savedIndex, LastApplied()));
    }

    /// <summary>Checks that a snapshot equals the one written with its index and term.</summary>
    public void CheckSame(Snapshot found)
    {
        if (!_snapshots.TryGetValue((found.Index, found.Term), out var written)
            || !written.Conf.Equals(found.Conf)
            || !written.Data.Span.SequenceEqual(found.Data.Span))
        {
            throw new BrokenException($"{found} is not what was written");
        }
    }

    private void Restart(StorageState state)
    {
        _possible.Clear();
        _possible.Add(state);
        Floor = state.Base;
    }

    /// <summary>The last index of which a snapshot was started. It had been applied, so it is committed.</summary>
    private long LastApplied() =>
        _snapshots.Keys.Where(key => Now.TermAt(key.Index) == key.Term)
            .Select(key => key.Index).DefaultIfEmpty(0).Max();
}
