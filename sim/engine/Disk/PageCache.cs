namespace Vigil.Sim.Engine;

/// <summary>Models what Linux writes to a journaling file system without a sync, and what a crash leaves.</summary>
/// <remarks>
/// The model follows ext4 with <c>data=ordered</c>: data reaches the device before the file's length does, and the
/// journal keeps changes of names and truncations atomic and in order. It doesn't rely on <c>auto_da_alloc</c>, so a
/// file that is renamed without a sync can be empty, as POSIX allows.
/// </remarks>
internal sealed class PageCache(DiskImage image)
{
    private const int PageBytes = 4096;

    /// <summary>The defaults of <c>dirty_expire_centisecs</c> and <c>dirty_writeback_centisecs</c> together.</summary>
    private static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(35);

    private readonly Dictionary<DiskNode, UnsyncedFile> _unsynced = [];

    /// <summary>The time of the last call of <see cref="WriteBack"/>, which preceded the last change.</summary>
    private TimeSpan _now;
    private TimeSpan? _namesChangedAt;

    /// <summary>Makes old changes durable. Call it before each change, and before a crash.</summary>
    public void WriteBack(TimeSpan now)
    {
        _namesChangedAt = image.HasUnsyncedNames ? _namesChangedAt ?? _now : null;
        _now = now;
        if (!image.IsFrozen && now - _namesChangedAt >= MaxAge)
        {
            image.SyncNames();
            _namesChangedAt = null;
        }

        foreach (var (node, file) in _unsynced)
        {
            if (!image.IsFrozen && now - file.ChangedAt >= MaxAge)
            {
                node.Sync();
            }

            if (!node.IsDirty)
            {
                _unsynced.Remove(node);
            }
        }
    }

    /// <summary>Called after a write or a truncation.</summary>
    public void NoteWrite(DiskNode node)
    {
        if (!_unsynced.TryGetValue(node, out var file))
        {
            _unsynced.Add(node, file = new UnsyncedFile(_now) { MinLength = node.DurableLength });
        }

        file.MinLength = Math.Min(file.MinLength, node.Length);
        if (file.Lengths is [.., var previous] && node.Length < previous)
        {
            file.Lengths.RemoveAll(length => length > node.Length);
        }

        file.Lengths.Add(node.Length);
    }

    /// <summary>Leaves a file in a state between its durable and its current content.</summary>
    public void Tear(DiskNode node, ChoiceStream choices)
    {
        var file = _unsynced.GetValueOrDefault(node);
        var kept = Math.Min(file?.MinLength ?? node.DurableLength, node.Length);
        var length = kept == node.Length ? kept : ChooseLength(node, kept, file?.Lengths ?? [], choices);
        node.DiscardDurable(from: kept);
        foreach (var sector in node.Dirty)
        {
            var holdsAppendedData = length > kept && (sector + 1) * DiskNode.SectorBytes > kept;
            var isWritten = holdsAppendedData
                || (sector * DiskNode.SectorBytes < kept && choices.Next(ChoiceKind.Disk, "disk.sector", 2) == 0);
            node.Settle(sector, isWritten ? DiskNode.SectorBytes : 0, isGarbled: false);
        }

        node.Restart(length);
    }

    /// <summary>Chooses the length at which an append ends: after any write, or after any page.</summary>
    private static int ChooseLength(DiskNode node, int kept, List<int> lengths, ChoiceStream choices)
    {
        var pages = Enumerable.Range(0, (node.Length / PageBytes) + 1).Select(static page => page * PageBytes);
        var between = pages.Union(lengths).Where(length => length > kept && length < node.Length).Order().ToList();
        return choices.Next(ChoiceKind.Disk, "disk.length", between.Count == 0 ? 2 : 4) switch
        {
            0 => node.Length,
            1 => kept,
            _ => between[choices.Next(ChoiceKind.Disk, "disk.tail", between.Count)],
        };
    }

    private sealed record UnsyncedFile(TimeSpan ChangedAt)
    {
        /// <summary>The shortest length since the last sync. A truncation has discarded the data behind it.</summary>
        public int MinLength { get; set; }

        /// <summary>The lengths after the writes since the last sync.</summary>
        public List<int> Lengths { get; } = [];
    }
}
