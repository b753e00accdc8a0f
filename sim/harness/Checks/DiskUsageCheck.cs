using Vigil.Raft;
using Vigil.Sim.Engine;
using Vigil.Storage;

namespace Vigil.Sim.Harness;

/// <summary>
/// Checks a store's disk usage: it must track the bytes appended since the latest snapshot, which determine when to
/// take the next one, and it must delete files that are no longer needed.
/// </summary>
internal sealed class DiskUsageCheck(LogStore store, DiskImage image)
{
    /// <summary>The maximum overhead of an append beyond its data, both per append and per entry.</summary>
    private const long MaxOverhead = 1024;

    /// <summary>
    /// Bounds on the bytes appended since the last start: only the data, and the data with the maximum overhead.
    /// </summary>
    private (long Least, long Most) _appended;
    private (long Least, long Most) _appending;
    private (long Least, long Most) _covered;

    /// <summary>Records that an append has begun, so that the store may count its entries at any time.</summary>
    public void Appending(IReadOnlyCollection<Entry> entries)
    {
        var bytes = entries.Sum(entry => (long)entry.Data.Length);
        _appending = (bytes, bytes + (MaxOverhead * (1 + entries.Count)));
    }

    /// <summary>Records that the append has finished.</summary>
    public void Appended()
    {
        _appended = (_appended.Least + _appending.Least, _appended.Most + _appending.Most);
        _appending = default;
    }

    /// <summary>Returns the bytes that a snapshot started now covers, with and without an append in progress.</summary>
    public (long Least, long Most) Begin() => (_appended.Least + _appending.Least, _appended.Most);

    /// <summary>Records that the snapshot was saved.</summary>
    public void Saved((long Least, long Most) covered)
    {
        if (covered.Least >= _covered.Least)
        {
            _covered = covered;
        }
    }

    /// <summary>Checks the number of bytes that the store reports.</summary>
    /// <exception cref="BrokenException">The number is wrong.</exception>
    public void Check()
    {
        var (least, most) = (_appended.Least - _covered.Least, _appended.Most - _covered.Most);
        if (store.BytesSinceSnapshot < least || store.BytesSinceSnapshot > most)
        {
            throw new BrokenException(
                $"the store reports {store.BytesSinceSnapshot} bytes after the snapshot, "
                + $"but there are {least} to {most}");
        }
    }

    /// <summary>Checks that unneeded files were deleted after a compaction.</summary>
    /// <param name="keepFrom">The first entry that is still needed.</param>
    /// <param name="saved">The index of the latest snapshot.</param>
    /// <exception cref="BrokenException">A file was not deleted.</exception>
    public void Compacted(long keepFrom, long saved)
    {
        var second = image.Names.Where(name => FileNames.ReadSegment(name) is not null).Skip(1).FirstOrDefault();
        if (saved > 0 && second is not null
            && SegmentHeader.Read(image.Read(second), out _) is { } header && header.FirstIndex <= keepFrom)
        {
            throw new BrokenException(
                $"entries before {header.FirstIndex} are kept, but {keepFrom} is the first needed");
        }

        if (image.Names.FirstOrDefault(
            name => FileNames.ReadSnapshot(name) is { } kept && kept.Index < saved) is { } old)
        {
            throw new BrokenException($"{old} is kept, but {saved} is the latest snapshot");
        }
    }
}
