namespace Vigil.Sim.Engine;

/// <summary>
/// A machine's disk, which outlives the machine's processes. Used by one <see cref="SimDisk"/> at a time.
/// </summary>
/// <remarks>
/// <para>
/// A process that dies loses nothing: what it wrote is in the page cache, and the next process reads it. In a crash of
/// the machine, <see cref="Crash"/>, the chooser decides what is left of unsynced data.
/// </para>
/// <para>
/// Divergences: a sector has 512 bytes and is torn at one place only. Bytes that a write does not change are preserved:
/// no device promises that, but every file system relies on it. Each creation, renaming and deletion is kept or lost
/// independently, which is more than most journals allow.
/// </para>
/// </remarks>
internal sealed class DiskImage
{
    private readonly Dictionary<string, DiskNode> _names = new(StringComparer.Ordinal);
    private readonly Dictionary<string, DiskNode> _durableNames = new(StringComparer.Ordinal);
    private readonly List<NameChange> _changes = [];
    private readonly List<TaskCompletionSource> _freezes = [];

    /// <summary>Creates an empty disk.</summary>
    /// <param name="name">The name of the disk in messages; not empty.</param>
    public DiskImage(string name)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        Name = name;
    }

    /// <summary>The name of the disk in messages.</summary>
    public string Name { get; }

    /// <summary>The faults of the disk. They can be changed at any time.</summary>
    public DiskFaults Faults { get; set; } = DiskFaults.None;

    /// <summary>The number of calls so far that write, sync, or change a name.</summary>
    public int Calls { get; private set; }

    /// <summary>The number of calls that have failed. A process that ends because of its disk has had one.</summary>
    public int Refused { get; internal set; }

    /// <summary>The number of calls that hang at the moment, and may never return.</summary>
    public int Hanging { get; internal set; }

    /// <summary>Whether the disk is frozen: calls that would change something wait until it is thawed.</summary>
    public bool IsFrozen => _freezes.Count > 0;

    /// <summary>The names of the files, in ordinal order, as processes see them.</summary>
    public IReadOnlyList<string> Names => [.. _names.Keys.Order(StringComparer.Ordinal)];

    /// <summary>The total size of all files, in bytes.</summary>
    public long UsedBytes => _names.Values.Sum(static node => node.AllocatedBytes);

    /// <summary>Whether a crash could undo a creation, a renaming or a deletion.</summary>
    public bool HasUnsyncedNames => _changes.Count > 0;

    /// <summary>The locks that processes hold.</summary>
    internal DirectoryLocks Locks { get; } = new();

    /// <summary>Freezes the disk, as an operator freezes a file system, or a host the device of its guests.</summary>
    /// <returns>An action that ends this freeze. The disk is thawed when all freezes have ended.</returns>
    public Action Freeze()
    {
        var freeze = new TaskCompletionSource();
        _freezes.Add(freeze);
        return () =>
        {
            _freezes.Remove(freeze);
            freeze.TrySetResult();
        };
    }

    /// <summary>Waits until the disk is not frozen.</summary>
    internal async Task ThawedAsync()
    {
        // Without ConfigureAwait(false), so that the call resumes in its lane, and not at all once its process is
        // killed.
        while (_freezes.Count > 0)
        {
            await _freezes[0].Task;
        }
    }

    /// <summary>The number of bytes that processes have synced.</summary>
    public long BytesSynced { get; internal set; }

    /// <summary>Returns the contents of a file, as processes see them.</summary>
    public byte[] Read(string name) => Find(name).Bytes.ToArray();

    /// <summary>Stores a durable file, as an administrator might while no process runs.</summary>
    public void Put(string name, ReadOnlySpan<byte> bytes)
    {
        var node = new DiskNode();
        node.Write(0, bytes);
        node.Sync();
        _names[name] = node;
        _durableNames[name] = node;
    }

    /// <summary>
    /// Removes a file durably, as an administrator might while no process runs. Does nothing if there is no such
    /// file.
    /// </summary>
    public void Remove(string name)
    {
        _names.Remove(name);
        _durableNames.Remove(name);
    }

    /// <summary>Flips one bit of a file at rest.</summary>
    /// <param name="name">The name of the file, which must exist.</param>
    /// <param name="bit">Counted from 0, within the file.</param>
    public void Flip(string name, long bit) => Find(name).Flip(bit);

    /// <summary>Returns a disk with the same files, all of them durable, and no faults.</summary>
    public DiskImage Copy()
    {
        var copy = new DiskImage(Name);
        foreach (var (name, node) in _names)
        {
            copy.Put(name, node.Bytes);
        }

        return copy;
    }

    /// <summary>Simulates a power failure of the machine. Its processes must have been killed before.</summary>
    /// <param name="choices">Decides what is left of unsynced data; 0 is all of it.</param>
    /// <param name="cache">Limits the damage to what Linux leaves; null for no such limit.</param>
    public void Crash(ChoiceStream choices, PageCache? cache = null)
    {
        CrashNames(choices, keepsOrder: cache is not null);
        var files = _durableNames.OrderBy(static file => file.Key, StringComparer.Ordinal);
        foreach (var node in files.Select(static file => file.Value).Distinct())
        {
            CrashFile(choices, node, cache);
        }

        _names.Clear();
        foreach (var (name, node) in _durableNames)
        {
            _names.Add(name, node);
        }

        Locks.Clear();
        Hanging = 0;
    }

    internal DiskNode Find(string name) => _names.TryGetValue(name, out var node)
        ? node
        : throw new FileNotFoundException($"{Name} has no file {name}.", name);

    internal bool Has(string name) => _names.ContainsKey(name);

    /// <summary>The names that a crash can leave.</summary>
    internal IEnumerable<string> PossibleNames =>
        _durableNames.Keys.Union(_changes.Select(static change => change.To).OfType<string>());

    /// <summary>The old and the new name in the last unsynced change of a name; null for no such change.</summary>
    internal (string? From, string? To)? UnsyncedChangeOf(string name) =>
        _changes.FindLast(change => change.From == name || change.To == name) is { } last ? (last.From, last.To) : null;

    internal int CountCall() => Calls++;

    internal DiskNode Create(string name)
    {
        var node = new DiskNode();
        Change(new NameChange(null, name, node));
        return node;
    }

    internal void Rename(string from, string to) => Change(new NameChange(from, to, Find(from)));

    internal void Delete(string name)
    {
        if (_names.TryGetValue(name, out var node))
        {
            Change(new NameChange(name, null, node));
        }
    }

    internal void SyncNames()
    {
        if (_changes.Count == 0)
        {
            return;
        }

        _durableNames.Clear();
        foreach (var (name, node) in _names)
        {
            _durableNames.Add(name, node);
        }

        _changes.Clear();
    }

    /// <summary>Makes the changes of names durable up to the last one of a file, as a journal does.</summary>
    internal void SyncNames(DiskNode node)
    {
        var count = _changes.FindLastIndex(change => change.Node == node) + 1;
        _changes[..count].ForEach(change => change.ApplyTo(_durableNames));
        _changes.RemoveRange(0, count);
    }

    private void Change(NameChange change)
    {
        change.ApplyTo(_names);
        _changes.Add(change);
    }

    private void CrashNames(ChoiceStream choices, bool keepsOrder)
    {
        if (_changes.Count == 0)
        {
            return;
        }

        var fate = (Fate)choices.Next(ChoiceKind.Disk, "disk.names", 3);
        foreach (var change in _changes)
        {
            if (fate == Fate.Kept || (fate == Fate.Mixed && choices.Next(ChoiceKind.Disk, "disk.name", 2) == 0))
            {
                change.ApplyTo(_durableNames);
            }
            else if (keepsOrder)
            {
                break;
            }
        }

        _changes.Clear();
    }

    private static void CrashFile(ChoiceStream choices, DiskNode node, PageCache? cache)
    {
        if (!node.IsDirty)
        {
            // Pages that a failed sync dropped count as clean, and are lost.
            node.Restart(node.DurableLength);
            return;
        }

        var fate = (Fate)choices.Next(ChoiceKind.Disk, "disk.file", 3);
        if (fate == Fate.Mixed && cache is not null)
        {
            cache.Tear(node, choices);
            return;
        }

        var length = fate == Fate.Kept ? node.Length : node.DurableLength;
        if (fate == Fate.Mixed && node.Length != node.DurableLength)
        {
            length = choices.Next(ChoiceKind.Disk, "disk.length", 2) == 0 ? node.Length : node.DurableLength;
        }

        foreach (var sector in node.Dirty)
        {
            var (kept, isGarbled) = fate switch
            {
                Fate.Kept => (DiskNode.SectorBytes, false),
                Fate.Lost => (0, false),
                _ => ChooseSector(choices),
            };
            node.Settle(sector, kept, isGarbled);
        }

        node.Restart(length);
    }

    private static (int Kept, bool IsGarbled) ChooseSector(ChoiceStream choices) =>
        choices.Next(ChoiceKind.Disk, "disk.sector", 3) switch
        {
            0 => (DiskNode.SectorBytes, false),
            1 => (0, false),
            _ => (8 * choices.Next(ChoiceKind.Disk, "disk.torn", DiskNode.SectorBytes / 8), true),
        };

    /// <summary>What a crash does to unsynced data.</summary>
    private enum Fate
    {
        Kept = 0,
        Lost = 1,
        Mixed = 2,
    }

    /// <summary>A creation, without an old name, a renaming, or a deletion, without a new name.</summary>
    private sealed record NameChange(string? From, string? To, DiskNode Node)
    {
        public void ApplyTo(Dictionary<string, DiskNode> names)
        {
            if (From is not null && names.TryGetValue(From, out var there) && there == Node)
            {
                names.Remove(From);
            }

            if (To is not null)
            {
                names[To] = Node;
            }
        }
    }
}
